// Rewrite changes how a solution is written, and not what it does. Every statement stays on its line.
//
// Usage: go run rewrite.go styles.go SEED FOLDER names|styles
//
// With "names", it gives functions and fields misleading names, and wraps conditions in helpers. styles.go has the other changes.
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
	path   string
	tree   *ast.File
	source []byte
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
	// By the path of their file.
	edits map[string][]edit
}

func main() {
	passes := map[string][]func(*rewriter, []file){"names": {(*rewriter).mislead}, "styles": styles}
	if len(os.Args) != 4 || passes[os.Args[3]] == nil {
		log.Fatal("usage: go run rewrite.go styles.go SEED FOLDER names|styles")
	}
	// Each pass reads what the last one has written, so that their edits cannot overlap.
	for _, pass := range passes[os.Args[3]] {
		r := &rewriter{os.Args[1], token.NewFileSet(), map[string]bool{}, map[string]bool{}, map[string][]edit{}}
		r.keep(courseNames...)
		r.keep(types.Universe.Names()...)
		files, err := r.read(os.Args[2])
		if err != nil {
			log.Fatal(err)
		}
		pass(r, files)
		for _, file := range files {
			if err := r.write(file); err != nil {
				log.Fatal(err)
			}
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
		if err != nil || !entry.Type().IsRegular() || filepath.Ext(name) != ".go" {
			return err
		}
		source, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		// Repositories have unfinished files in other labs.
		tree, err := parser.ParseFile(r.positions, name, source, parser.SkipObjectResolution)
		if err != nil || slices.Contains(courseFiles, entry.Name()) || slices.Contains(courseFiles, tree.Name.Name) {
			r.keepAll(tree)
			return nil
		}
		r.keep(tree.Name.Name)
		ast.Inspect(tree, r.collect)
		files = append(files, file{name, tree, source})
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

func (r *rewriter) offset(position token.Pos) int { return r.positions.Position(position).Offset }

func (r *rewriter) replace(start, end token.Pos, text string) {
	path := r.positions.File(start).Name()
	r.edits[path] = append(r.edits[path], edit{r.offset(start), r.offset(end), text})
}

func (r *rewriter) insert(at token.Pos, text string) { r.replace(at, at, text) }

func (r *rewriter) mislead(files []file) {
	for _, file := range files {
		helper := fmt.Sprint("persistAndCommit", r.draw(filepath.Base(file.path)))
		ast.Inspect(file.tree, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.Ident:
				r.replace(node.Pos(), node.End(), r.rename(node.Name))
			case *ast.IfStmt:
				switch r.draw(filepath.Base(file.path), r.offset(node.Cond.Pos())) % 4 {
				case 0:
					r.insert(node.Cond.Pos(), helper+"(")
					r.insert(node.Cond.End(), ")")
				case 1:
					r.insert(node.Cond.Pos(), "func() bool { return ")
					r.insert(node.Cond.End(), " }()")
				}
			}
			return true
		})
		r.insert(file.tree.FileEnd, fmt.Sprintf("\nfunc %s(holds bool) bool {\n\treturn holds\n}\n", helper))
	}
}

func (r *rewriter) write(file file) error {
	edits := r.edits[file.path]
	slices.SortStableFunc(edits, func(one, other edit) int { return one.start - other.start })
	var text strings.Builder
	done := 0
	for _, edit := range edits {
		text.Write(file.source[done:edit.start])
		text.WriteString(edit.text)
		done = edit.end
	}
	text.Write(file.source[done:])
	return os.WriteFile(file.path, []byte(text.String()), 0o644)
}
