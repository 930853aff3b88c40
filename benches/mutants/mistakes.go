// Mistakes prints, as JSON, the small mistakes that can be planted in the Go files on its command line.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"os"
	"regexp"
	"strings"
)

// A mistake replaces a range of bytes, and moves no line.
type mistake struct {
	File     string `json:"file"`
	Line     int    `json:"line"`
	Function string `json:"function"`
	Lines    [2]int `json:"function_lines"`
	Bytes    [2]int `json:"bytes"`
	Text     string `json:"text"`
}

// Prints have no effect, and a missing Lock ends the program at its Unlock.
var skipped = regexp.MustCompile(`(?i:print|debug|^log\.|panic|fatal|assert)|Lock$`)

// A finder collects the mistakes of one function.
type finder struct {
	file     *token.File
	source   []byte
	function *ast.FuncDecl
	found    []mistake
}

func (f *finder) text(node ast.Node) string {
	return string(f.source[f.file.Offset(node.Pos()):f.file.Offset(node.End())])
}

func (f *finder) replace(from, to token.Pos, text string) {
	if f.file.Line(to)-f.file.Line(from) != strings.Count(text, "\n") {
		return
	}
	f.found = append(f.found, mistake{
		File:     f.file.Name(),
		Line:     f.file.Line(from),
		Function: f.function.Name.Name,
		Lines:    [2]int{f.file.Line(f.function.Pos()), f.file.Line(f.function.End())},
		Bytes:    [2]int{f.file.Offset(from), f.file.Offset(to)},
		Text:     text,
	})
}

// disable keeps the text of a node, because Go refuses unused variables.
func (f *finder) disable(node ast.Node, format string) {
	f.replace(node.Pos(), node.End(), fmt.Sprintf(format, f.text(node)))
}

func (f *finder) isSkipped(node ast.Node) bool {
	call, isCall := node.(*ast.CallExpr)
	if !isCall {
		return false
	}
	_, isLiteral := call.Fun.(*ast.FuncLit)
	return !isLiteral && skipped.MatchString(f.text(call.Fun))
}

func (f *finder) canOmit(statement ast.Stmt) bool {
	switch statement := statement.(type) {
	case *ast.AssignStmt:
		return statement.Tok != token.DEFINE
	case *ast.ExprStmt:
		return !f.isSkipped(statement.X)
	case *ast.IncDecStmt:
		return true
	}
	return false
}

func (f *finder) changeOperator(expression *ast.BinaryExpr) {
	operator := expression.OpPos
	switch expression.Op {
	case token.LAND:
		f.disable(expression.Y, "(true || %s)")
	case token.LOR:
		f.disable(expression.Y, "(false && %s)")
	case token.LSS, token.GTR:
		f.replace(operator, operator+1, expression.Op.String()+"=")
	case token.LEQ, token.GEQ:
		f.replace(operator, operator+2, expression.Op.String()[:1])
	case token.ADD, token.SUB:
		if f.text(expression.Y) == "1" {
			f.replace(operator, expression.End(), "")
		}
	}
}

func (f *finder) visit(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.BlockStmt:
		for _, statement := range node.List {
			if f.canOmit(statement) {
				f.disable(statement, "if false { %s }")
			}
		}
	case *ast.IfStmt:
		f.disable(node.Cond, "false && (%s)")
	case *ast.BinaryExpr:
		f.changeOperator(node)
	}
	return !f.isSkipped(node)
}

func mistakesIn(path string) ([]mistake, error) {
	source, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	files := token.NewFileSet()
	tree, err := parser.ParseFile(files, path, source, 0)
	if err != nil {
		return nil, err
	}
	var all []mistake
	for _, declaration := range tree.Decls {
		function, isFunction := declaration.(*ast.FuncDecl)
		if isFunction && !skipped.MatchString(function.Name.Name) {
			f := finder{file: files.File(tree.Pos()), source: source, function: function}
			ast.Inspect(function, f.visit)
			all = append(all, f.found...)
		}
	}
	return all, nil
}

func main() {
	flag.Parse()
	all := []mistake{}
	for _, path := range flag.Args() {
		found, err := mistakesIn(path)
		if err != nil {
			log.Fatal(err)
		}
		all = append(all, found...)
	}
	if err := json.NewEncoder(os.Stdout).Encode(all); err != nil {
		log.Fatal(err)
	}
}
