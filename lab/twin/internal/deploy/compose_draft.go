package deploy

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"redislab/lab/base/lists"
	"redislab/lab/say"
)

// draft is an edit of a Compose project while it is made.
type draft struct {
	*project
	docs    map[string]object // the Compose files as they are written, with variables
	texts   map[string]string // the other files that have changed
	steps   []step
	isStuck bool     // the files can't express a part of the change
	newIPs  []string // that the draft has given out

	emptiesVolume bool // a server gets a new one
}

// step is what the user does in a file, to some services or to the file itself.
type step struct {
	file     string
	services []string
	what     say.Text
}

func (p *project) newDraft() *draft {
	d := &draft{project: p, docs: map[string]object{}, texts: map[string]string{}}
	for _, file := range p.layers {
		text, _ := p.read(file)
		docs, _ := documents(text)
		d.docs[file] = lists.First(docs, func(object) bool { return true })
		if d.docs[file]["services"] == nil && d.docs[file]["version"] == nil {
			d.docs[file] = object{"services": d.docs[file]}
		}
	}
	return d
}

// tell adds a step. service is "" if the step isn't about one.
func (d *draft) tell(file, service, en, zh string, args ...any) {
	what := say.Textf(en, zh, args...)
	i := slices.IndexFunc(d.steps, func(s step) bool { return s.file == file && s.what == what })
	if i < 0 {
		i, d.steps = len(d.steps), append(d.steps, step{file: file, what: what})
	}
	if service != "" {
		d.steps[i].services = lists.AppendNew(d.steps[i].services, service)
	}
}

func (d *draft) finish() (edit, bool) {
	e := edit{files: d.texts}
	for file, doc := range d.docs {
		text, err := yaml.Marshal(doc)
		e.files[file], d.isStuck = string(text), d.isStuck || err != nil
	}
	if d.emptiesVolume {
		e.steps = append(e.steps, NewVolumeWarning)
	}
	for _, s := range d.steps {
		if s.services == nil {
			e.steps = append(e.steps, say.Textf("In %s, %s.", "在 %s 中，%s。", s.file, s.what))
		} else {
			e.steps = append(e.steps, say.Textf("In %s, under %s, %s.", "在 %s 的 %s 下，%s。", s.file, strings.Join(s.services, ", "), s.what))
		}
	}
	return e, !d.isStuck && e.steps != nil
}

// child returns the mapping under a key, as a copy that takes its place: an alias may share the original.
// A list of names or of NAME=VALUE becomes a mapping.
func child(parent object, key string) object {
	o := object{}
	switch value := parent[key].(type) {
	case object:
		maps.Copy(o, value)
	case []any:
		for _, item := range value {
			name, text, hasValue := strings.Cut(fmt.Sprint(item), "=")
			if o[name] = nil; hasValue {
				o[name] = text
			}
		}
	}
	parent[key] = o
	return o
}

// entry returns an entry of a section for changing, in the last file that has it with that key, or else the first that has it.
func (d *draft) entry(section, name, key string) (file string, entry object) {
	for _, layer := range d.layers {
		if found, ok := at[object](d.docs[layer], section)[name]; ok && (file == "" || at[any](found, key) != nil) {
			file = layer
		}
	}
	file = cmp.Or(file, d.layers[0])
	return file, child(child(d.docs[file], section), name)
}

func escapeVariables(text string) string { return strings.ReplaceAll(text, "$", "$$") }

// setVariable sets a variable of the container. shown is its value in the step.
func (d *draft) setVariable(c *container, name, value, shown string) {
	file, service := d.entry("services", c.service.Name, "environment")
	child(service, "environment")[name] = escapeVariables(value)
	d.tell(file, c.service.Name, "set `%s=%s` in `environment`", "在 `environment` 中设置 `%s=%s`", name, shown)
}

// addFlags appends flags to a variable of the container.
func (d *draft) addFlags(c *container, name, flags, shown string) {
	file, service := d.entry("services", c.service.Name, "environment")
	env := child(service, "environment")
	old, isWritten := env[name].(string)
	if !isWritten {
		old = escapeVariables(c.env[name])
	}
	env[name] = strings.TrimSpace(old + " " + escapeVariables(flags))
	d.tell(file, c.service.Name, "add `%s` to the variable %s in `environment`", "把 `%s` 加到 `environment` 的变量 %s 中", shown, name)
}

// wordGap separates the items of a command that is a list, while it is edited as one text.
const wordGap = "\x1f"

// passage is a text of the user's in which directives may stand: a value in the Compose file, or another file.
type passage struct {
	file    string
	service string // "" for another file
	key     string // of the service
	text    string
	isList  bool
	save    func(text string)
}

// passages returns the texts that configure a container, the Compose file's first.
func (d *draft) passages(c *container) (found []passage) {
	for _, key := range []string{"command", "entrypoint"} {
		file, service := d.entry("services", c.service.Name, key)
		if base := d.bases[c.service.Name]; service[key] == nil && base != "" {
			if _, inherited := d.entry("services", base, key); inherited[key] != nil {
				service[key] = inherited[key]
			}
		}
		p := passage{file: file, service: c.service.Name, key: key}
		store := func(value any) {
			_, service := d.entry("services", c.service.Name, key)
			service[key] = value
		}
		switch value := service[key].(type) {
		case string:
			p.text, p.save = value, func(text string) { store(text) }
		case []any:
			p.isList = true
			p.text = strings.Join(lists.Map(value, func(item any) string { return fmt.Sprint(item) }), wordGap)
			p.save = func(text string) { store(anyList(strings.Split(text, wordGap))) }
		default:
			continue
		}
		found = append(found, p)
	}
	for _, name := range []string{"REDIS_ARGS", "REDIS_EXTRA_FLAGS", "VALKEY_EXTRA_FLAGS", labConfVariable} {
		file, service := d.entry("services", c.service.Name, "environment")
		if text, ok := child(maps.Clone(service), "environment")[name].(string); ok && (!c.image.isBitnami || c.readsExtraFlags() != failed) {
			found = append(found, passage{file, c.service.Name, name, text, false, func(text string) {
				_, service := d.entry("services", c.service.Name, "environment")
				child(service, "environment")[name] = text
			}})
		}
	}
	for _, config := range c.service.Configs {
		if file, entry := d.entry("configs", config.Source, "content"); entry["content"] != nil {
			found = append(found, passage{file: file, key: "configs." + config.Source, text: fmt.Sprint(entry["content"]), save: func(text string) {
				_, entry := d.entry("configs", config.Source, "content")
				entry["content"] = text
			}})
		}
	}
	for _, file := range c.sources {
		found = append(found, d.passageIn(file))
	}
	return found
}

func (d *draft) passageIn(file string) passage {
	text, ok := d.texts[file]
	if !ok {
		text, _ = d.read(file)
	}
	return passage{file: file, text: text, save: func(text string) { d.texts[file] = text }}
}

func anyList(words []string) []any { return lists.Map(words, func(word string) any { return word }) }

// rewrite gives a passage a new text. The step's words end with the place, if that is a key.
func (d *draft) rewrite(p passage, text, en, zh string, args ...any) {
	if text == p.text {
		return
	}
	p.save(text)
	if what := say.Textf(en, zh, args...); p.key == "" {
		d.tell(p.file, "", "%s", "%s", what)
	} else {
		d.tell(p.file, p.service, "%s in `%s`", "在 `%[2]s` 中%[1]s", what, p.key)
	}
}
