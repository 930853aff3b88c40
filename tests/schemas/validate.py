"""Reads a schema and a list of documents from stdin. Prints the errors of each document."""

import json
import sys

from jsonschema import Draft202012Validator

schema, documents = json.load(sys.stdin)
Draft202012Validator.check_schema(schema)
validator = Draft202012Validator(schema)
json.dump([[error.message for error in validator.iter_errors(one)] for one in documents], sys.stdout)
