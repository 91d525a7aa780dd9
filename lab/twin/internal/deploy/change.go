package deploy

import (
	"maps"

	"redislab/lab/say"
)

// ChangeKind is what a Change does.
type ChangeKind int

// The kinds of change. Each comment names the fields of Change that the kind uses.
const (
	// SetDirective gives the processes in On the Directive with the Value. A sentinel's has no master name, as in
	// "sentinel down-after-milliseconds" or "sentinel resolve-hostnames". "sentinel quorum" is the last word of `sentinel monitor`.
	SetDirective ChangeKind = iota + 1

	RemoveDirective // takes every line with the Directive from the processes in On
	MatchPasswords  // gives every server and sentinel the master's password, as requirepass, masterauth and auth-pass
	AddReplicas     // until each master has Count replicas
	AddSentinels    // until there are Count sentinels, with a majority as the quorum of new ones and an address that survives the master
	KeepData        // puts the dir of the servers in On on a volume that outlives their containers
	SpreadOverHosts // lets no two servers, and no two sentinels, share a host
	UseFixedIPs     // gives the servers fixed IPs, and uses those in place of their names
	FixFlaw         // is a fix that only the reader knows. Value tells the reader which, and On where
)

// Change is a change to a deployment, in Redis's terms.
type Change struct {
	Kind      ChangeKind
	On        []string // the Names of processes
	Directive string   // in lower case
	Value     string   // as redis.conf has it; never a password
	Count     int
}

// NewVolumeWarning precedes the steps that give servers other volumes.
var NewVolumeWarning = say.Text{
	En: "The new volumes are empty, and a master that starts empty erases its replicas. To keep the keys, `SAVE` on " +
		"the master first, and copy its data folder to its new volume before it starts.",
	Zh: "新的卷是空的，而空着启动的主节点会清空它的从节点。要保留这些键，请先在主节点上执行 `SAVE`，并在它启动之前把数据目录复制到新的卷里。",
}

// edit is a Change in the terms of the user's files.
type edit struct {
	steps []say.Text        // whole sentences that name the key and its value, and never a password
	files map[string]string // the new text of each changed file, by its path. A file that the input lacks is created
}

// editor turns a Change into an edit. It reports false if the files can't express the change, or have it already.
// It runs while the input is open, just after the deployment was read.
type editor func(Change) (edit, bool)

// Apply returns the steps that make a change in the user's own files, and the deployment that is read from the files so changed.
// It writes nothing. It returns no steps and d itself if the files can't express the change, or can't be read after it.
func (d *Deployment) Apply(c Change) ([]say.Text, *Deployment) {
	var e edit
	var ok bool
	_, err := read(d.paths, &input{overlay: d.edited}, func(again *Deployment) {
		if again.editor != nil && again.Refusal == nil {
			e, ok = again.editor(c)
		}
	})
	if err != nil || !ok || len(e.steps) == 0 {
		return nil, d
	}
	edited := map[string]string{}
	maps.Copy(edited, d.edited)
	for path, text := range e.files {
		edited[absolute(path)] = text
	}
	changed, err := read(d.paths, &input{overlay: edited}, func(*Deployment) {})
	if err != nil || changed.Refusal != nil || len(changed.Processes) == 0 {
		return nil, d
	}
	return e.steps, changed
}
