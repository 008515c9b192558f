package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/node/base/problem"
)

// Restored is the reason of the warning that holds the report.
const Restored = "restored"

// maxLostNames is the number of records that a report lists. The others are only counted.
const maxLostNames = 2000

// RestoreReport says what a restore could not bring back.
type RestoreReport struct {
	Restored   time.Time `json:"restored"`
	Backup     time.Time `json:"backup"`
	Generation int       `json:"generation"`
	Vault      time.Time `json:"vault,omitzero"` // time of the restored vault; zero if there is none
	Losses     []Loss    `json:"losses"`

	// Contradicted keeps the node from connecting to peers; see [RestoreState.Contradict].
	Contradicted bool `json:"contradicted,omitempty"`

	// Later counts the node's own records with private details that are newer than the vault. Names lists
	// the first few of them. Once Verified is set, it lists only those whose details the vault really
	// lacks.
	Later    int        `json:"later_records"`
	Names    []LostName `json:"names,omitempty"`
	Verified bool       `json:"verified"`
}

// Loss is a line of a [RestoreReport].
type Loss struct {
	Store   string `json:"store,omitempty"`
	Message string `json:"message"`
}

// LostName is a record, such as a gift, a receipt or a voter's registration, that commits to entries
// of the vault.
type LostName struct {
	Kind    string        `json:"kind"`
	Record  uuid.UUID     `json:"record"`
	Commits []ledger.Hash `json:"commits"`
	// Receipts is set if the commitments are to attached files. It covers all the records that attach
	// files to one transaction or proposal.
	Receipts bool `json:"receipts,omitempty"`
	// Book, with either Ref or Proposal, identifies the transaction or proposal that the details belong to.
	Book     string `json:"book,omitempty"`
	Ref      string `json:"ref,omitempty"`
	Proposal string `json:"proposal,omitempty"`
}

// Add appends a loss.
func (r *RestoreReport) Add(store, format string, args ...any) {
	r.Losses = append(r.Losses, Loss{store, fmt.Sprintf(format, args...)})
}

// DismissRestoreReport removes the report, and reports whether there was one. The readers of a
// private network then count as reviewed. Without a report, it changes nothing while the question
// whether records were lost is open.
func DismissRestoreReport(data string) (bool, error) {
	before := ReadRestoreState(data)
	if before.RestoreReport == nil && (!before.Unreviewed || !before.Doubt.IsZero()) {
		return false, nil
	}
	return before.RestoreReport != nil, UpdateRestoreState(data, func(s *RestoreState) {
		s.RestoreReport = nil
		s.Unreviewed = false
	})
}

// PresumeNamesLost adds the records that are newer than the restored vault to the open report.
func PresumeNamesLost(data string, later []LostName) error {
	return UpdateRestoreState(data, func(s *RestoreState) {
		if r := s.RestoreReport; r != nil && r.Later != len(later) {
			r.Later = len(later)
			r.Names = later[:min(len(later), maxLostNames)]
			r.Verified = false
		}
	})
}

// VerifyLostNames removes the records whose details an open vault has from the open report.
func VerifyLostNames(data string, lacks func(commit ledger.Hash) bool) error {
	if r := ReadRestoreState(data).RestoreReport; r == nil || len(r.Names) == 0 || r.Verified {
		return nil
	}
	return UpdateRestoreState(data, func(s *RestoreState) {
		if r := s.RestoreReport; r != nil {
			r.Names = slices.DeleteFunc(r.Names, func(n LostName) bool { return !slices.ContainsFunc(n.Commits, lacks) })
			r.Verified = true
		}
	})
}

// NamesMessage describes the lost private details, or returns "" if there are none.
func (r *RestoreReport) NamesMessage() string {
	unlisted := max(0, r.Later-maxLostNames)
	if len(r.Names)+unlisted == 0 {
		return ""
	}
	state := "missing"
	if !r.Verified || unlisted > 0 {
		state = "presumed missing"
	}
	return fmt.Sprintf("the names or receipts of %s are %s, because the restored vault is older",
		problem.Plural(len(r.Names)+unlisted, "record", "records"), state)
}

// namesHint says how to replace the lost private details.
func (r *RestoreReport) namesHint() string {
	const maxRefs = 10
	var refs []string
	for _, n := range r.Names {
		if n.Receipts {
			refs = append(refs, cmp.Or(n.Ref, n.Proposal, n.Record.String()))
		}
	}

	steps := []string{"look up the records in " + RestoreFile}
	if len(refs) > 0 {
		listed := strings.Join(refs[:min(len(refs), maxRefs)], ", ")
		if len(refs) > maxRefs {
			listed += fmt.Sprintf(" and %d more", len(refs)-maxRefs)
		}
		steps = append(steps, "Attach the receipts of these book entries again: "+listed)
	}
	if len(refs) < len(r.Names) || r.Later > maxLostNames {
		steps = append(steps,
			"Add donors to the book's table of donors, because importing a statement again does not restore names",
			"Voters stay registered without their names")
	}

	hint := strings.Join(append(steps, "When you are done, dismiss the report"), ". ")
	if !r.Verified {
		return "unlock the vault to check which are missing. Then " + hint
	}
	return hint
}

// Warnings returns the open report, and the question whether records were lost.
func (s RestoreState) Warnings() []Warning {
	all := reportWarnings(s.RestoreReport)
	if w := s.DoubtWarning(); w != nil {
		all = append(all, *w)
	}
	markRollback(all)
	return all
}

func markRollback(all []Warning) {
	for i := range all {
		all[i].FromRollback = true
	}
}

func reportWarnings(r *RestoreReport) []Warning {
	w := Warning{Reason: Restored, Hint: "deal with each point, then dismiss the report", ToDo: problem.Do(problem.DismissRestore)}
	if r == nil {
		return nil
	}

	var lines []string
	for _, l := range r.Losses {
		lines = append(lines, l.Message)
	}
	w.Message = strings.Join(lines, "; ")
	if !r.Backup.IsZero() {
		w.Message = "restored from a backup: " + w.Message
	}
	if r.NamesMessage() == "" {
		return []Warning{w}
	}
	return []Warning{w, {
		Reason:  "restored-names",
		Message: r.NamesMessage(),
		Hint:    r.namesHint(),
		ToDo:    w.ToDo,
	}}
}
