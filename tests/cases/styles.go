package main

// These changes work on the Raft of any solution. None of them may add or remove a finding.

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
)

// The first one makes literals independent of the order and the number of their fields.
var styles = []func(*rewriter, []file){
	inRaft((*raftPackage).nameFieldsInLiterals),
	inRaft((*raftPackage).addCopies),
	inRaft((*raftPackage).addSetters),
	inRaft((*raftPackage).nestFields),
	inRaft((*raftPackage).reorderFields),
}

// raftPackage is a package that declares a struct Raft.
type raftPackage struct {
	*rewriter
	files []file
	info  *types.Info
	// structs has the Raft first, and then the arguments and the replies of its handlers.
	structs []structure
}

type structure struct {
	file
	*ast.StructType
	kind types.Type
}

func inRaft(change func(*raftPackage)) func(*rewriter, []file) {
	return func(r *rewriter, files []file) {
		byFolder := map[string][]file{}
		for _, file := range files {
			if file.tree.Name.Name == "raft" {
				byFolder[filepath.Dir(file.path)] = append(byFolder[filepath.Dir(file.path)], file)
			}
		}
		for _, files := range byFolder {
			if p := check(r, files); len(p.structs) > 0 {
				change(p)
			}
		}
	}
}

// check resolves the names in a package. It has no libraries, so it ignores errors, and some names stay unknown.
func check(r *rewriter, files []file) *raftPackage {
	p := &raftPackage{rewriter: r, files: files, info: &types.Info{
		Defs:  map[*ast.Ident]types.Object{},
		Uses:  map[*ast.Ident]types.Object{},
		Types: map[ast.Expr]types.TypeAndValue{},
	}}
	var trees []*ast.File
	for _, file := range files {
		trees = append(trees, file.tree)
	}
	checked, _ := (&types.Config{Error: func(error) {}}).Check("raft", r.positions, trees, p.info)
	raft := checked.Scope().Lookup("Raft")
	if raft == nil || !p.addStruct(raft.Type()) {
		return p
	}
	p.inspect(func(_ file, node ast.Node) {
		function, ok := node.(*ast.FuncDecl)
		if ok && function.Recv != nil && function.Name.IsExported() && function.Type.Params.NumFields() == 2 {
			for _, parameter := range function.Type.Params.List {
				p.addStruct(p.typeOf(parameter.Type))
			}
		}
	})
	return p
}

// typeOf returns T for an expression of the type T or *T.
func (p *raftPackage) typeOf(expression ast.Expr) types.Type {
	if pointer, ok := p.info.TypeOf(expression).(*types.Pointer); ok {
		return pointer.Elem()
	}
	return p.info.TypeOf(expression)
}

func (p *raftPackage) has(kind types.Type) bool {
	return slices.ContainsFunc(p.structs, func(known structure) bool { return known.kind == kind })
}

func (p *raftPackage) addStruct(kind types.Type) bool {
	p.inspect(func(file file, node ast.Node) {
		if spec, ok := node.(*ast.TypeSpec); ok && p.typeOf(spec.Name) == kind && !p.has(kind) {
			if declared, ok := spec.Type.(*ast.StructType); ok && !slices.Contains(courseTypes, spec.Name.Name) {
				p.structs = append(p.structs, structure{file, declared, kind})
			}
		}
	})
	return p.has(kind)
}

func (p *raftPackage) inspect(visit func(file, ast.Node)) {
	for _, file := range p.files {
		ast.Inspect(file.tree, func(node ast.Node) bool {
			visit(file, node)
			return true
		})
	}
}

func (p *raftPackage) text(file file, node ast.Node) string {
	return string(file.source[p.offset(node.Pos()):p.offset(node.End())])
}

// eachNumber visits the fields of a struct that are integers, with the text of their type.
func (p *raftPackage) eachNumber(owner structure, visit func(field types.Object, kind string)) {
	for _, field := range owner.Fields.List {
		for _, name := range field.Names {
			if basic, ok := p.info.Defs[name].Type().Underlying().(*types.Basic); ok && basic.Info()&types.IsInteger != 0 {
				visit(p.info.Defs[name], p.text(owner.file, field.Type))
			}
		}
	}
}

// eachWrite visits the statements in blocks that change a field through a variable, as in "rf.term++".
func (p *raftPackage) eachWrite(field types.Object, visit func(statement ast.Stmt, variable string)) {
	p.inspect(func(_ file, node ast.Node) {
		for _, statement := range statementsIn(node) {
			for _, target := range targetsOf(statement) {
				if selector, ok := target.(*ast.SelectorExpr); ok && p.info.Uses[selector.Sel] == field {
					if variable, ok := selector.X.(*ast.Ident); ok {
						visit(statement, variable.Name)
					}
				}
			}
		}
	})
}

func statementsIn(node ast.Node) []ast.Stmt {
	switch node := node.(type) {
	case *ast.BlockStmt:
		return node.List
	case *ast.CaseClause:
		return node.Body
	case *ast.CommClause:
		return node.Body
	}
	return nil
}

func targetsOf(statement ast.Stmt) []ast.Expr {
	switch statement := statement.(type) {
	case *ast.AssignStmt:
		return statement.Lhs
	case *ast.IncDecStmt:
		return []ast.Expr{statement.X}
	}
	return nil
}

func (p *raftPackage) nameFieldsInLiterals() {
	p.inspect(func(_ file, node ast.Node) {
		if literal, ok := node.(*ast.CompositeLit); ok && p.has(p.typeOf(literal)) {
			for i, element := range literal.Elts {
				if _, hasName := element.(*ast.KeyValueExpr); !hasName {
					p.insert(element.Pos(), p.typeOf(literal).Underlying().(*types.Struct).Field(i).Name()+": ")
				}
			}
		}
	})
}

// addCopies gives each number a second field, which is at most printed. It follows most writes of the first, or counts them.
func (p *raftPackage) addCopies() {
	for _, owner := range p.structs {
		p.eachNumber(owner, func(field types.Object, kind string) {
			prefix := []string{"Last", "Debug", "Prev", "Old", ""}[p.draw("prefix", field.Name())%5]
			if !field.Exported() {
				prefix = strings.ToLower(prefix)
			}
			name := prefix + field.Name() + "Seen"
			p.insert(owner.Fields.Opening+1, fmt.Sprintf(" %s %s;", name, kind))
			pattern := []string{"; %[1]s = %[2]s", "; %[1]s = %[2]s", "; %[1]s = %[2]s; println(%[1]s)", "; %[1]s++"}[p.draw("use", name)%4]
			p.eachWrite(field, func(statement ast.Stmt, variable string) {
				if p.draw("follows", name, p.offset(statement.Pos()))%4 > 0 {
					p.insert(statement.End(), fmt.Sprintf(pattern, variable+"."+name, variable+"."+field.Name()))
				}
			})
			p.copyInLiterals(field, name)
		})
	}
}

func (p *raftPackage) copyInLiterals(field types.Object, name string) {
	p.inspect(func(file file, node ast.Node) {
		if pair, ok := node.(*ast.KeyValueExpr); ok {
			key, _ := pair.Key.(*ast.Ident)
			// A call or a receive must not happen twice.
			if value := p.text(file, pair.Value); p.info.Uses[key] == field && !strings.ContainsAny(value, "(<\n") {
				p.insert(pair.End(), ", "+name+": "+value)
			}
		}
	})
}

// addSetters replaces the assignments to some of the Raft's numbers by calls.
func (p *raftPackage) addSetters() {
	raft := p.structs[0]
	p.eachNumber(raft, func(field types.Object, kind string) {
		if p.draw("setter", field.Name())%3 > 0 {
			return
		}
		setter := "assign_" + field.Name()
		p.insert(raft.tree.FileEnd, fmt.Sprintf("\nfunc (rf *Raft) %s(value %s) {\n\trf.%s = value\n}\n", setter, kind, field.Name()))
		p.eachWrite(field, func(statement ast.Stmt, variable string) {
			if assignment, ok := statement.(*ast.AssignStmt); ok && assignment.Tok == token.ASSIGN && len(assignment.Lhs) == 1 {
				p.replace(assignment.Pos(), assignment.TokPos+1, variable+"."+setter+"(")
				p.insert(assignment.End(), ")")
			}
		})
	})
}

// nestFields moves some of the Raft's fields into structs of their own.
func (p *raftPackage) nestFields() {
	for number, field := range p.structs[0].Fields.List {
		if len(field.Names) != 1 || p.draw("nest", field.Names[0].Name)%3 > 0 {
			continue
		}
		uses, areAll := p.selectorsOf(field.Names[0])
		if !areAll {
			continue
		}
		part := fmt.Sprint("part", number)
		p.insert(field.Pos(), part+" struct{ ")
		p.insert(field.End(), " }")
		for _, use := range uses {
			p.insert(use.Pos(), part+".")
		}
	}
}

// selectorsOf returns where selectors name a field, and whether it certainly has no other uses.
func (p *raftPackage) selectorsOf(field *ast.Ident) (uses []*ast.Ident, areAll bool) {
	areAll = !field.IsExported() && !p.kept[field.Name]
	p.inspect(func(_ file, node ast.Node) {
		switch node := node.(type) {
		case *ast.SelectorExpr:
			if p.info.Uses[node.Sel] == p.info.Defs[field] {
				uses = append(uses, node.Sel)
			} else if node.Sel.Name == field.Name && p.info.Uses[node.Sel] == nil {
				areAll = false
			}
		case *ast.KeyValueExpr:
			if key, ok := node.Key.(*ast.Ident); ok && key.Name == field.Name {
				areAll = false
			}
		}
	})
	return uses, areAll
}

func (p *raftPackage) reorderFields() {
	for _, owner := range p.structs {
		spansLines := func(field *ast.Field) bool { return strings.Contains(p.text(owner.file, field), "\n") }
		places := slices.DeleteFunc(slices.Clone(owner.Fields.List), spansLines)
		var texts []string
		for _, field := range places {
			texts = append(texts, p.text(owner.file, field))
		}
		slices.SortStableFunc(texts, func(one, other string) int { return p.draw(one, "order") - p.draw(other, "order") })
		for i, place := range places {
			p.replace(place.Pos(), place.End(), texts[i])
		}
	}
}
