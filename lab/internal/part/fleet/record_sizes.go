package fleet

import (
	"os"
	"path/filepath"

	"redislab/lab/backend"
	"redislab/lab/base/textfile"
	"redislab/lab/internal/nodes/certs"
	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/say"
)

// CheckNodeRecordSizes is CheckRecordSizes for what a start reads in a kept folder on behalf of some nodes. Call it
// before anything reads or replaces those files.
func (fl *Fleet) CheckNodeRecordSizes(specs ...backend.NodeSpec) error {
	if !fl.KeepsDir() {
		return nil
	}
	var shared []string
	if fl.Plan().TLS {
		shared = certs.FileNames()
	}
	for _, s := range specs {
		names := append([]string{nodeconf.FileName(s)}, shared...)
		if s.Cluster {
			names = append(names, nodeconf.NodesConfName)
		}
		if err := CheckRecordSizes(filepath.Join(fl.dir, s.ID), names...); err != nil {
			return err
		}
	}
	return CheckRecordSizes(fl.dir, shared...)
}

// CheckRecordSizes returns an error if one of the files in dir is too large to be read as a whole, or may have no end.
func CheckRecordSizes(dir string, names ...string) error {
	for _, name := range names {
		path := filepath.Join(dir, name)
		info, err := os.Stat(path)
		switch {
		case err != nil, info.IsDir(): // whoever reads the file reports that
		case !info.Mode().IsRegular():
			return say.Errorf("%s is not a regular file: restore it from a backup, or move it away",
				"%s 不是普通文件：请从备份中恢复，或把它移走", path)
		case info.Size() > textfile.MaxLogSize:
			return say.Errorf("%s is larger than the limit of %d MB: restore it from a backup, or move it away",
				"%s 超过了 %d MB 的上限：请从备份中恢复，或把它移走", path, textfile.MaxLogSize>>20)
		}
	}
	return nil
}
