package health

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/proof"
)

// EvidenceDir is the directory of a data directory that holds evidence about earlier networks. Their
// ledgers cannot take it, because each successor has fixed its predecessor's digest.
const EvidenceDir = "evidence"

// KindTwoSuccessors is the kind of the evidence that is a [handover.Split].
const KindTwoSuccessors = "two-successors"

const (
	evidenceSuffix = ".evidence"
	// maxSplits limits the splits that are kept for one network, whose signers can make any number.
	maxSplits = 16
	// quorumForked is the alarm for forks that together suffice to back a second history.
	quorumForked = "a quorum of its cosigners did so"
)

// Contradiction is a verified piece of evidence in [EvidenceDir].
type Contradiction struct {
	audit.Fork
	Bytes []byte
}

// ReadContradictions returns the saved evidence about the earlier network g. If files are damaged, it
// returns the others and an error.
func ReadContradictions(data string, g *ledger.Genesis) (all []Contradiction, err error) {
	dir := filepath.Join(data, EvidenceDir)
	files, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}

	for _, file := range files {
		if !strings.HasPrefix(file.Name(), g.Network().Short()) || !strings.HasSuffix(file.Name(), evidenceSuffix) {
			continue
		}
		path := filepath.Join(dir, file.Name())
		c, damage := readContradiction(path, g)
		if damage != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", file.Name(), damage))
			continue
		}

		err = errors.Join(err, addSavedFacts(&c.Fork, path))
		all = append(all, c)
	}

	alarmIfQuorumForked(all, g)
	return all, err
}

func readContradiction(path string, g *ledger.Genesis) (c Contradiction, err error) {
	if c.Bytes, err = durable.ReadFile(path, handover.MaxSplit); err != nil {
		return c, err
	}

	if handover.IsSplit(c.Bytes) {
		split, err := handover.ParseSplit(c.Bytes)
		if err != nil {
			return c, err
		}
		if split.Network.Network() != g.Network() {
			return c, errors.New("it is about another network")
		}
		c.Fork = SplitFork(split)
		return c, nil
	}

	ev, err := proof.ParseEvidence(c.Bytes)
	if err != nil {
		return c, err
	}
	c.Fork = audit.ForkOf(ev, g, nil, nil)
	c.Ended = g.Network()
	return c, ev.Verify(g)
}

// alarmIfQuorumForked makes the cosigners' forks grave if there is a quorum of them. The node lacks the
// other history and cannot count its backers, but those cosigners could confirm anything in it.
func alarmIfQuorumForked(all []Contradiction, g *ledger.Genesis) {
	forked := map[ledger.Origin]*Contradiction{}
	for i, c := range all {
		if c.Kind != KindTwoSuccessors && !c.SoleWriter && !c.Revocation && slices.Contains(g.Cosigners, c.Origin) {
			forked[c.Origin] = &all[i]
		}
	}
	if len(forked) < g.Quorum {
		return
	}
	for _, c := range forked {
		c.Alarms = append(c.Alarms, quorumForked)
	}
}

// SplitFork describes two certified successors as a grave fork. Its origin is the first of the parties
// that signed both, and its name lists them all.
func SplitFork(s *handover.Split) audit.Fork {
	successors := s.Successors[0].Genesis.Network().Short() + " and " + s.Successors[1].Genesis.Network().Short()
	accused := s.Accused()

	f := audit.Fork{
		Evidence: audit.Evidence{
			Kind:  KindTwoSuccessors,
			ID:    s.ID(),
			What:  "signed two successors, " + successors,
			Ended: s.Network.Network(),
		},
		Name:   cmp.Or(s.Network.Parties.List(accused), "the parties"),
		Party:  true,
		Alarms: []string{"both " + successors + " are certified"},
	}
	if len(accused) > 0 {
		f.Origin = accused[0]
	}
	if len(accused) > 1 {
		f.What += ", as did " + s.Network.Parties.List(accused[1:])
	}
	return f
}

// SaveFork stores verified evidence about the earlier network g, and returns the ID of the evidence
// that is kept. Like a ledger, it keeps only the earliest fork of each log.
func SaveFork(data string, g *ledger.Genesis, ev *proof.Evidence) (ledger.Hash, error) {
	path := evidencePath(data, g, ev.Origin().String())
	if known, err := readContradiction(path, g); err == nil && known.Seq <= ev.Seq() {
		return known.ID, nil
	}
	return ev.ID(), writeEvidence(path, ev.Bytes())
}

// SaveSplit stores the evidence of two successors, and reports whether it is new.
func SaveSplit(data string, s *handover.Split) (added bool, err error) {
	known, _ := ReadContradictions(data, s.Network) // a damaged copy of this evidence is replaced
	known = slices.DeleteFunc(known, func(c Contradiction) bool { return c.Kind != KindTwoSuccessors })
	if len(known) >= maxSplits || slices.ContainsFunc(known, func(c Contradiction) bool { return c.ID == s.ID() }) {
		return false, nil
	}
	return true, writeEvidence(evidencePath(data, s.Network, s.ID().String()), s.Bytes())
}

func evidencePath(data string, g *ledger.Genesis, name string) string {
	return filepath.Join(data, EvidenceDir, g.Network().Short()+"-"+name+evidenceSuffix)
}

func writeEvidence(path string, raw []byte) error {
	if err := durable.MkdirAll(filepath.Dir(path)); err != nil {
		return fmt.Errorf("save evidence: %w", err)
	}
	return durable.WriteFile(path, raw, 0o600)
}

// AppendForks adds the contradictions that are not among the forks yet.
func AppendForks(forks []audit.Fork, saved []Contradiction) []audit.Fork {
	for _, c := range saved {
		if !slices.ContainsFunc(forks, func(f audit.Fork) bool { return f.ID == c.ID }) {
			forks = append(forks, c.Fork)
		}
	}
	return forks
}

// auditContradictions adds a data directory's saved evidence to the report on its chain.
func auditContradictions(data string, chain *handover.Chain, r *audit.Report) {
	before := len(r.Forks)
	for i := range chain.Links {
		saved, err := ReadContradictions(data, chain.At(i))
		r.Forks = AppendForks(r.Forks, saved)
		if err != nil {
			r.FindingsAll++
			r.Findings = append(r.Findings, audit.Finding{
				Where:  EvidenceDir,
				Reason: audit.ReasonEvidence,
				Detail: err.Error() + "; put back the file from a backup, or move it away",
			})
		}
	}
	for _, f := range r.Forks[before:] {
		r.Evidence = append(r.Evidence, f.Evidence)
	}
}
