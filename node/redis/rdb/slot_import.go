package rdb

import "redislab/node/redis/slot"

// SlotImport is an atomic slot migration that a node has begun to import. Only version 80 has them.
type SlotImport struct {
	Name  string
	Slots []slot.Range
}

// AppendSlotImport appends a migration with its opcode.
func AppendSlotImport(dst []byte, s *Serializer, job SlotImport) []byte {
	dst = AppendLen(AppendString(append(dst, opSlotImport), s, job.Name), uint64(len(job.Slots)))
	for _, r := range job.Slots {
		dst = AppendLen(AppendLen(dst, uint64(r.First)), uint64(r.Last))
	}
	return dst
}

func (d *decoder) readSlotImport() error {
	name, err := d.readString(false)
	if err != nil {
		return err
	}
	job := SlotImport{Name: string(name)}
	err = d.repeatCounted(func() error {
		var first, last uint64
		if err := d.readLengths(&first, &last); err != nil {
			return err
		}
		if first > last || last >= slot.Count || len(job.Slots) == slot.Count {
			return corruptError("a migration of the slots %d to %d", first, last)
		}
		job.Slots = append(job.Slots, slot.Range{First: int(first), Last: int(last)})
		return nil
	})
	if err != nil || d.h.SlotImport == nil {
		return err
	}
	return d.h.SlotImport(job)
}
