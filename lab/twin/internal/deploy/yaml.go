package deploy

import (
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v4"

	"redislab/lab/base/textfile"
	"redislab/lab/say"
)

// errNotYAML is the error of documents if it knows no better cause.
var errNotYAML = say.Errorf("not valid YAML", "不是有效的 YAML")

// documents returns the mappings in a YAML text. With an error, they are not all. The error quotes nothing, so it has no passwords.
func documents(text string) ([]object, error) { return loadDocuments(text, func(*yaml.Node) {}) }

// loadDocuments is like documents, and lets retype change each tree first.
func loadDocuments(text string, retype func(*yaml.Node)) (docs []object, err error) {
	var size treeSize
	for decoder := yaml.NewDecoder(strings.NewReader(text)); ; {
		var tree yaml.Node
		if err := decoder.Decode(&tree); err == io.EOF {
			return docs, nil
		} else if err != nil {
			return docs, explainYAML(text, err)
		}
		size.values = 0
		if err := size.add(&tree, 0, 0); err != nil {
			return docs, err
		}
		var doc object
		keepLastKeys(&tree)
		retype(&tree)
		if tree.Load(&doc, yaml.WithUniqueKeys(false)) != nil { // the library would compare each key with all others
			return docs, errNotYAML
		}
		if doc != nil {
			docs = append(docs, doc)
		}
	}
}

// treeSize is the size of YAML with its aliases replaced. Each value counts with the keys that lead to it, as its readers keep it.
type treeSize struct{ values, bytes int }

// add counts a tree, and stops at the first limit that it exceeds.
func (s *treeSize) add(n *yaml.Node, depth, pathLength int) error {
	s.values, s.bytes = s.values+1, s.bytes+pathLength+len(n.Value)
	switch {
	case depth > maxDepth:
		return say.Errorf("line %d: %w", "第 %d 行：%w", n.Line, errDepth)
	case s.values > maxValues:
		return errValues
	case s.bytes > maxExpanded:
		return errExpanded
	case n.Alias != nil:
		return s.add(n.Alias, depth, pathLength)
	}
	for i, child := range n.Content {
		key := ""
		if n.Kind == yaml.MappingNode && i%2 == 1 {
			key = n.Content[i-1].Value
			if alias := n.Content[i-1].Alias; alias != nil {
				key = alias.Value
			}
		}
		if err := s.add(child, depth+1+strings.Count(key, "."), pathLength+len(key)); err != nil { // a dot may begin a level in a path
			return err
		}
	}
	return nil
}

// errorLine finds the places in an error of the YAML library, whose types are internal.
var errorLine = regexp.MustCompile(`line (\d+)`)

// explainYAML returns the cause of the library's error for a text.
func explainYAML(text string, err error) error {
	if _, err := textfile.Decode([]byte(text)); err != nil {
		return err
	}
	if strings.Contains(err.Error(), "exceeded max depth") {
		return errDepth
	}
	lines := strings.Split(text, "\n")
	if i := slices.IndexFunc(lines, func(line string) bool { return strings.ContainsFunc(line, isForbiddenInYAML) }); i >= 0 {
		return say.Errorf("line %d has a control character, which YAML doesn't allow; retype the line",
			"第 %d 行含有 YAML 不允许的控制字符；请重新输入这一行", i+1)
	}
	places := errorLine.FindAllStringSubmatch(err.Error(), -1)
	if places == nil {
		return errNotYAML
	}
	last := number(places[len(places)-1][1])
	for _, n := range []int{last, last + 1} { // the scanner may name the line on which the value before the tab began
		if n >= 1 && n <= len(lines) && tabIndent.MatchString(lines[n-1]) {
			return say.Errorf("line %d is indented with a tab, which YAML doesn't allow; use spaces", "第 %d 行用制表符缩进，YAML 不允许这样；请改用空格", n)
		}
	}
	return say.Errorf("near line %d: %w", "第 %d 行附近：%w", last, errNotYAML)
}

var tabIndent = regexp.MustCompile(`^[ -]*\t`)

func isForbiddenInYAML(r rune) bool {
	return unicode.IsControl(r) && !strings.ContainsRune("\t\r\u0085", r)
}

// keepLastKeys drops the keys of a mapping that a later one repeats, as Helm and the first Compose do.
func keepLastKeys(n *yaml.Node) {
	isSeen := map[string]bool{}
	for i := len(n.Content) - 2; i >= 0 && n.Kind == yaml.MappingNode; i -= 2 {
		key := n.Content[i].Value
		if isSeen[key] && key != "<<" {
			n.Content = slices.Delete(n.Content, i, i+2)
		}
		isSeen[key] = true
	}
	for _, child := range n.Content {
		keepLastKeys(child)
	}
}
