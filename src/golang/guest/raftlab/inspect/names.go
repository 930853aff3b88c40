package inspect

import (
	"os"
	"reflect"
	"strings"
)

// paperNames maps fields such as Raft.curTerm to their names in the paper, as raftlab.toml defines them.
var paperNames = map[string]string{}

func init() {
	for _, pair := range strings.Fields(os.Getenv("RAFTLAB_NAMES")) {
		field, name, _ := strings.Cut(pair, "=")
		paperNames[field] = name
	}
}

// used contains the fields of paperNames that the solution has.
var used = map[string]bool{}

// fieldName returns the paper's name if raftlab.toml defines it, or else the student's name.
func fieldName(of reflect.Type, field reflect.StructField) string {
	full := of.Name() + "." + field.Name
	if name, ok := paperNames[full]; ok {
		used[full] = true
		return name
	}
	return field.Name
}

// unusedNames lists the fields in raftlab.toml that the solution does not have.
func unusedNames() []string {
	var unused []string
	for name := range paperNames {
		if !used[name] {
			unused = append(unused, "! "+name)
		}
	}
	return unused
}
