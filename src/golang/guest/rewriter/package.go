package rewriter

import (
	"go/ast"
	"go/types"
	"slices"
)

type set map[string]bool

func setOf(names []string) set {
	all := set{}
	for _, name := range names {
		all[name] = true
	}
	return all
}

func (s set) add(other set) {
	for name := range other {
		s[name] = true
	}
}

type parsedPackage struct {
	Package
	own, tester, added []*parsedFile
	// saved has the names of the persister's fields for the state and the snapshot, if the persister is here.
	saved []string
	scope *types.Scope
	info  *types.Info
}

// check resolves the names in the package. It has no imports, so it ignores errors, and some names stay unknown.
func (p *parsedPackage) check() {
	p.info = &types.Info{
		Defs:  map[*ast.Ident]types.Object{},
		Uses:  map[*ast.Ident]types.Object{},
		Types: map[ast.Expr]types.TypeAndValue{},
	}
	if len(p.own)+len(p.tester) == 0 {
		return
	}

	// The checker skips files of another package, such as a program with "//go:build ignore". So the majority decides.
	var trees []*ast.File
	counts, name := map[string]int{}, ""
	for _, file := range slices.Concat(p.own, p.added, p.tester) {
		own := file.tree.Name.Name
		if own == "" {
			continue
		}
		trees = append(trees, file.tree)
		if counts[own]++; counts[own] > counts[name] {
			name = own
		}
	}
	checked := types.NewPackage(p.Name, name)
	p.scope = checked.Scope()
	_ = types.NewChecker(&types.Config{Error: func(error) {}}, positions, checked, p.info).Files(trees)
}

// mayBeGlobal returns whether a name can refer to a declaration at the top of a file, or to an import.
func (p *parsedPackage) mayBeGlobal(name *ast.Ident) bool {
	object := p.info.Uses[name]
	if object == nil {
		_, isDefinition := p.info.Defs[name]
		return !isDefinition
	}
	_, isImport := object.(*types.PkgName)
	return isImport || object.Parent() == p.scope || object.Parent() == types.Universe
}

// mentions returns the global names in some code. For a selector a.b, it also has ".b", and for a global a, "a." and "a.b".
func (p *parsedPackage) mentions(code ast.Node) set {
	names := set{}
	var visit func(ast.Node) bool
	visit = func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.Ident:
			if p.mayBeGlobal(node) {
				names[node.Name] = true
			}
		case *ast.SelectorExpr:
			names["."+node.Sel.Name] = true
			if left, isName := node.X.(*ast.Ident); isName && p.mayBeGlobal(left) {
				names[left.Name+"."] = true
				names[left.Name+"."+node.Sel.Name] = true
			}
			ast.Inspect(node.X, visit)
			return false
		}
		return true
	}
	ast.Inspect(code, visit)
	return names
}
