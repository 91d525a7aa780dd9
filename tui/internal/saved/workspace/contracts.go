package workspace

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// docComment is the comment above a top-level declaration. It may be empty.
type docComment struct {
	name       string // of the declaration, with a method's receiver
	start, end int    // offsets; the declaration begins at end
	lines      []string
}

// withNewContracts returns a learner's source with the comments of a new starter in place of the old starter's.
// The code stays, and so does each line that the learner has added to a comment, or has changed.
func withNewContracts(source, oldStarter, newStarter string) string {
	newline := "\n"
	if strings.Contains(source, "\r\n") {
		newline = "\r\n"
	}
	oldDocs, newDocs := docComments(oldStarter), docComments(newStarter)
	for _, doc := range slices.Backward(docComments(source)) {
		before, wasOurs := linesAbove(oldDocs, doc.name)
		after, _ := linesAbove(newDocs, doc.name)
		if !wasOurs || len(after) == 0 || slices.Equal(before, after) {
			continue
		}
		ours := slices.Concat(before, after)
		own := slices.DeleteFunc(doc.lines, func(line string) bool { return slices.Contains(ours, line) })
		source = source[:doc.start] + strings.Join(slices.Concat(after, own), newline) + newline + source[doc.end:]
	}
	return source
}

func linesAbove(docs []docComment, name string) (lines []string, isDeclared bool) {
	i := slices.IndexFunc(docs, func(doc docComment) bool { return doc.name == name })
	if i < 0 {
		return nil, false
	}
	return docs[i].lines, true
}

// docComments returns the comments of a file's declarations in order, or nil after a syntax error.
func docComments(source string) (docs []docComment) {
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return nil
	}
	for _, decl := range file.Decls {
		name, comments := describe(decl)
		if name == "" {
			continue
		}
		end := int(decl.Pos() - file.FileStart)
		start := end
		if comments != nil {
			start = int(comments.Pos() - file.FileStart)
		}
		docs = append(docs, docComment{name, start, end, splitLines(source[start:end])})
	}
	return docs
}

// describe returns the first name that a declaration declares, or "" for imports, and its comment.
func describe(decl ast.Decl) (name string, comments *ast.CommentGroup) {
	switch decl := decl.(type) {
	case *ast.FuncDecl:
		if decl.Recv.NumFields() == 0 {
			return decl.Name.Name, decl.Doc
		}
		receiver := strings.TrimPrefix(types.ExprString(decl.Recv.List[0].Type), "*")
		return receiver + "." + decl.Name.Name, decl.Doc
	case *ast.GenDecl:
		for _, spec := range decl.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				return spec.Name.Name, decl.Doc
			case *ast.ValueSpec:
				return spec.Names[0].Name, decl.Doc
			}
		}
	}
	return "", nil
}
