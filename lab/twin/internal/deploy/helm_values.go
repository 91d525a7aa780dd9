package deploy

import (
	"fmt"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"redislab/lab/base/lists"
	"redislab/lab/say"
)

// helmDocuments is like documents, with the types that Helm's templates get.
func helmDocuments(text string) ([]object, error) { return loadDocuments(text, typeAsHelm) }

// typeAsHelm makes a boolean of an unquoted yes or off, as YAML 1.1 does, and a float of each number, since Helm passes values through JSON.
func typeAsHelm(n *yaml.Node) {
	for i, child := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 0 && child.Kind == yaml.ScalarNode && child.Value != "<<" {
			child.Tag = "!!str"
		} else {
			typeAsHelm(child)
		}
	}
	if n.Kind != yaml.ScalarNode || n.Style != 0 {
		return
	}
	whole, notWhole := strconv.ParseInt(n.Value, 0, 64)
	switch {
	case oneOf(n.Value, "y Y yes Yes YES on On ON"):
		n.Tag, n.Value = "!!bool", "true"
	case oneOf(n.Value, "n N no No NO off Off OFF"):
		n.Tag, n.Value = "!!bool", "false"
	case notWhole == nil:
		n.Tag, n.Value = "!!float", fmt.Sprint(whole, ".0")
	}
}

// mergeValues lays a copy of over on tree, as helm -f does, and returns tree.
func mergeValues(tree, over object) object {
	for key, value := range over {
		if inner, isMap := value.(object); isMap {
			value = mergeValues(subtree(tree, key), inner)
		}
		tree[key] = value
	}
	return tree
}

// subtree returns the map under a path of keys. It adds the maps that are missing.
func subtree(tree object, path ...string) object {
	for _, key := range path {
		inner, _ := tree[key].(object)
		if inner == nil {
			inner = object{}
			tree[key] = inner
		}
		tree = inner
	}
	return tree
}

// setValue sets the value under a dotted path.
func setValue(tree object, key string, value any) {
	path := strings.Split(key, ".")
	subtree(tree, path[:len(path)-1]...)[path[len(path)-1]] = value
}

// flatten adds the values in tree by their dotted paths. A dot inside a key begins no level for Helm, and is escaped as for --set.
func flatten(into object, prefix string, tree object) object {
	for key, value := range tree {
		key = prefix + strings.ReplaceAll(key, ".", `\.`)
		if inner, ok := value.(object); ok {
			flatten(into, key+".", inner)
		} else {
			into[key] = value
		}
	}
	return into
}

// isSet reports whether the values have a key, or any key under it, that is not empty.
func (r *release) isSet(key string) bool {
	for other, value := range r.values {
		if (other == key || strings.HasPrefix(other, key+".")) && !isEmptyValue(value) {
			return true
		}
	}
	return false
}

// isRemoved reports whether a null takes away the chart's default for a key, or for a map around it.
func (r *release) isRemoved(key string) bool {
	for i, char := range key + "." {
		if value, ok := r.values[key[:min(i, len(key))]]; char == '.' && ok && value == nil {
			return true
		}
	}
	return false
}

func isEmptyValue(value any) bool {
	text := strings.TrimSpace(fmt.Sprint(value))
	return text == "" || oneOf(text, "<nil> false []")
}

// text returns a value as a template prints it, or the chart's default. Null removes the default, as in Helm.
func (r *release) text(key, fallback string) string { return strings.Join(r.list(key, fallback), " ") }

func (r *release) list(key string, fallback ...string) []string {
	r.used[key] = true
	value, ok := r.values[key]
	if !ok {
		return fallback
	}
	return lists.Map(itemsOf(value), func(item any) string { return fmt.Sprint(item) })
}

func itemsOf(value any) []any {
	items, isList := value.([]any)
	if !isList && value != nil {
		return []any{value}
	}
	return items
}

func (r *release) flag(key string, fallback bool) bool {
	text := r.text(key, fmt.Sprint(fallback))
	if _, isText := r.values[key].(string); isText && !oneOf(text, "true yes") {
		r.notModelled(key, AnyFailure, say.Textf("It is a text, which a template takes for true or the chart rejects. Write true or false without quotes.",
			"它是字符串，模板会把它当作 true，或者被 chart 拒绝。请写不带引号的 true 或 false。"))
	}
	return oneOf(text, "true yes")
}

func (r *release) count(key string, fallback int) int {
	text := r.text(key, fmt.Sprint(fallback))
	n := number(text)
	if f, isNumber := r.values[key].(float64); isNumber {
		n = number(asTyped(f))
	}
	if n < 0 {
		r.notModelled(key, AnyFailure, say.Textf("It is not a whole number, so the twin has the default.", "它不是整数，孪生环境使用默认值。"))
		return fallback
	}
	return n
}

// asTyped returns a value as Redis needs it, where a template prints true or 1e+06.
func asTyped(value any) string {
	switch value := value.(type) {
	case bool:
		if value {
			return "yes"
		}
		return "no"
	case float64:
		return strconv.FormatFloat(value, 'f', -1, 64)
	}
	return fmt.Sprint(value)
}

// ignore accepts the values of a section that the chart doesn't use in this architecture.
func (r *release) ignore(section string) {
	for key := range r.values {
		if strings.HasPrefix(key, section+".") {
			r.used[key], r.ignored[key] = true, true
		}
	}
}
