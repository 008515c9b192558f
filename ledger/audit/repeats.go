package audit

import (
	"crypto/sha256"
	"iter"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// An entry file has no content index that would reveal a record that appears twice in one log. The audit
// therefore partitions the records by hash, and searches one partition at a time.

const (
	repeatPartitions = 256 // one for each first byte of a hash
	repeatBytes      = sha256.Size + positionBytes
)

// maxSearches is how often the partitions are searched for a record of one log. After that, all
// records of the log are loaded into memory.
const maxSearches = 4 * repeatPartitions

// recordKey identifies a record within a log.
func recordKey(o ledger.Origin, kind string, content record.ContentID) ledger.Hash {
	text := append(make([]byte, 0, 128), o[:]...)
	text = append(text, content[:]...)
	return sha256.Sum256(append(text, kind...))
}

// noteRecord remembers a valid record, if [chain.checkRepeats] or [chain.isSound] needs it.
func (c *chain) noteRecord(it *item) {
	h := &it.entry.Header
	if len(it.invalid) > 0 || (!c.file && !c.needsSoundness(h.Origin)) {
		return
	}

	key := recordKey(h.Origin, h.Kind, it.facts.ContentID)
	row := append(make([]byte, 0, repeatBytes), key[:]...)
	c.repeats[key[0]].add(c.origins.appendPosition(row, logPosition{h.Origin, h.Seq}))
}

// records yields the key and position of each record in some partitions.
func (c *chain) records(partitions ...table) iter.Seq2[ledger.Hash, logPosition] {
	return func(yield func(ledger.Hash, logPosition) bool) {
		for _, partition := range partitions {
			for i := range partition.rows {
				row := partition.row(i)
				if !yield(ledger.Hash(row), c.origins.parsePosition(row[sha256.Size:])) {
					return
				}
			}
		}
	}
}

// undisputedRecords returns a function that reports whether a frozen log has a record before its freeze.
// Most forks dispute few entries, so it loads all the log's records only after many calls.
func (c *chain) undisputedRecords(o ledger.Origin) func(string, record.ContentID) (bool, error) {
	// An incremental audit did not note the records that it skipped, so the content index must be
	// asked.
	if skipped := c.log(o).refs.skipped; skipped.size > 0 {
		return func(kind string, content record.ContentID) (bool, error) {
			seqs, err := skipped.find(kind, content)
			if err != nil {
				c.report.where("indexes", ReasonUnreadable, "%v", err)
			}
			return len(seqs) > 0 && !c.disputed(o, seqs[0]), nil
		}
	}

	keys := map[ledger.Hash]bool{}
	load := func(partitions ...table) {
		clear(keys)
		for key, at := range c.records(partitions...) {
			if at.Origin == o && !c.disputed(o, at.Seq) {
				keys[key] = true
			}
		}
	}

	searches := 0
	return func(kind string, content record.ContentID) (bool, error) {
		key := recordKey(o, kind, content)
		switch searches++; {
		case searches < maxSearches:
			load(c.repeats[key[0]])
		case searches == maxSearches:
			load(c.repeats[:]...)
		}
		return keys[key], nil
	}
}

// checkRepeats reports each record that has already appeared in its log.
func (c *chain) checkRepeats() {
	if !c.file { // in a directory, the index check reports repeats
		return
	}

	firsts := map[ledger.Hash]uint64{}
	for _, partition := range c.repeats {
		clear(firsts)
		for key, at := range c.records(partition) {
			if first, ok := firsts[key]; ok {
				c.report.at(at.Origin, at.Seq, ledger.ReasonRepeated, "entry %d of this log has the same kind and content", first)
			} else {
				firsts[key] = at.Seq
			}
		}
	}
}
