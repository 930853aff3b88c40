// Rewrite changes how a solution is written, and not what it does. It gives functions and fields misleading names, and wraps
// conditions in helpers. Every statement stays on its line.
//
// Usage: go run rewrite.go SEED FOLDER
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"hash/fnv"
	"io/fs"
	"log"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// Each of these words suggests a meaning that the code does not have.
var words = strings.Fields("persist save restore lock print debug commit vote timer apply done err retry kill snapshot send")

// The course's tester or its skeleton has these names, and everything in these files, packages and types.
var (
	courseNames = strings.Fields("init main _ rf rsm persist")
	courseFiles = strings.Fields("persister.go config.go labrpc labgob tester1 raftapi rpc shardcfg")
	courseTypes = strings.Fields("ApplyMsg Config")
)

type file struct {
	path string
	tree *ast.File
}

// An edit replaces a range of bytes.
type edit struct {
	start, end int
	text       string
}

type rewriter struct {
	seed      string
	positions *token.FileSet
	// Names are replaced in the whole solution, whatever they stand for. So one use that must stay keeps them all.
	declared, kept map[string]bool
}

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: go run rewrite.go SEED FOLDER")
	}
	r := rewriter{os.Args[1], token.NewFileSet(), map[string]bool{}, map[string]bool{}}
	r.keep(courseNames...)
	r.keep(types.Universe.Names()...)
	files, err := r.read(os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	for _, file := range files {
		if err := r.rewrite(file); err != nil {
			log.Fatal(err)
		}
	}
}

func (r *rewriter) keep(names ...string) {
	for _, name := range names {
		r.kept[name] = true
	}
}

// keepAll keeps each name below a node.
func (r *rewriter) keepAll(root ast.Node) {
	ast.Inspect(root, func(node ast.Node) bool {
		if name, ok := node.(*ast.Ident); ok {
			r.keep(name.Name)
		}
		return true
	})
}

// read returns the student's files, and collects the names of all.
func (r *rewriter) read(folder string) (files []file, err error) {
	err = filepath.WalkDir(folder, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || filepath.Ext(name) != ".go" {
			return err
		}
		tree, err := parser.ParseFile(r.positions, name, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		if slices.Contains(courseFiles, entry.Name()) || slices.Contains(courseFiles, tree.Name.Name) {
			r.keepAll(tree)
			return nil
		}
		r.keep(tree.Name.Name)
		ast.Inspect(tree, r.collect)
		files = append(files, file{name, tree})
		return nil
	})
	return files, err
}

func (r *rewriter) collect(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.ImportSpec:
		r.keep(path.Base(strings.Trim(node.Path.Value, `"`)))
	case *ast.FuncDecl:
		// An exported function can be a handler, which is called by its name.
		if node.Name.IsExported() {
			r.keep(node.Name.Name)
		}
		r.declared[node.Name.Name] = true
	case *ast.CallExpr:
		// This can be a method of a library, such as Done of a WaitGroup.
		if method, ok := node.Fun.(*ast.SelectorExpr); ok && method.Sel.IsExported() {
			r.keep(method.Sel.Name)
		}
	case *ast.TypeSpec:
		r.keep(node.Name.Name)
		if slices.Contains(courseTypes, node.Name.Name) {
			r.keepAll(node)
		}
	case *ast.StructType:
		for _, field := range node.Fields.List {
			for _, name := range field.Names {
				r.declared[name.Name] = true
			}
		}
	}
	return true
}

// draw returns a number that only depends on the seed and the key.
func (r *rewriter) draw(key ...any) int {
	hash := fnv.New32a()
	fmt.Fprint(hash, r.seed, key)
	return int(hash.Sum32() >> 8)
}

// rename gives about half of the names a new one.
func (r *rewriter) rename(name string) string {
	if !r.declared[name] || r.kept[name] || r.draw("whether", name)%2 == 0 {
		return name
	}
	title := func(word string) string { return strings.ToUpper(word[:1]) + word[1:] }
	first, second := words[r.draw("first", name)%len(words)], words[r.draw("second", name)%len(words)]
	if token.IsExported(name) {
		first = title(first)
	}
	return fmt.Sprint(first, title(second), r.draw("number", name)%1000)
}

func (r *rewriter) rewrite(file file) error {
	offset := func(position token.Pos) int { return r.positions.Position(position).Offset }
	helper := fmt.Sprint("persistAndCommit", r.draw(filepath.Base(file.path)))
	var edits []edit
	ast.Inspect(file.tree, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.Ident:
			edits = append(edits, edit{offset(node.Pos()), offset(node.End()), r.rename(node.Name)})
		case *ast.IfStmt:
			start, end := offset(node.Cond.Pos()), offset(node.Cond.End())
			switch r.draw(filepath.Base(file.path), start) % 4 {
			case 0:
				edits = append(edits, edit{start, start, helper + "("}, edit{end, end, ")"})
			case 1:
				edits = append(edits, edit{start, start, "func() bool { return "}, edit{end, end, " }()"})
			}
		}
		return true
	})
	slices.SortStableFunc(edits, func(one, other edit) int { return one.start - other.start })

	source, err := os.ReadFile(file.path)
	if err != nil {
		return err
	}
	var text strings.Builder
	done := 0
	for _, edit := range edits {
		text.Write(source[done:edit.start])
		text.WriteString(edit.text)
		done = edit.end
	}
	text.Write(source[done:])
	fmt.Fprintf(&text, "\nfunc %s(holds bool) bool {\n\treturn holds\n}\n", helper)
	return os.WriteFile(file.path, []byte(text.String()), 0o644)
}
