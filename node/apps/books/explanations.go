package books

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// Some findings report what really happened, such as an overdraft, so no correction can end them. The
// treasurer explains them instead. That ends the warning, but hides nothing: the check and the annual
// report show the finding together with its explanation.

// ExplainableFinding is a finding that a [NewExplanation] can resolve.
type ExplainableFinding struct {
	ID    string `json:"id"`
	Label string `json:"label"`
	Text  string `json:"text"`
	// Refs has the references of the entries that the finding names.
	Refs        []string `json:"refs,omitempty"`
	Explanation string   `json:"explanation,omitempty"` // empty while the finding is open
}

// NewExplanation explains a finding.
type NewExplanation struct {
	Finding string `json:"finding"` // the ID of an [ExplainableFinding]
	Reason  string `json:"reason"`  // permanently public
}

// findingID identifies a finding by its facts, so that a finding which gets worse needs a new explanation.
// The ledger stores these IDs, so the facts of each kind must stay as they are. They include neither
// labels, which can be renamed, nor content IDs, which change with the network.
func findingID(facts ...any) string {
	sum := sha256.Sum256(fmt.Appendln(nil, facts...))
	return hex.EncodeToString(sum[:4])
}

// explanations returns the newest explanation of each finding, by ID.
func (v *bookView) explanations() map[string]string {
	all := map[string]string{}
	for _, note := range v.Notes() {
		if e, ok := note.(*book.Explanation); ok {
			all[e.Finding] = e.Reason
		}
	}
	return all
}

// listExplainable fills in [BookCheck.Explainable].
func (c *BookCheck) listExplainable(explanations map[string]string) {
	for _, f := range c.allFindings() {
		if f.id != "" {
			c.Explainable = append(c.Explainable, f.explainable(explanations[f.id]))
		}
	}
}

func (f *finding) explainable(explanation string) ExplainableFinding {
	return ExplainableFinding{
		ID:          f.id,
		Label:       f.label,
		Text:        f.text,
		Refs:        slices.DeleteFunc(slices.Clone(f.refs), func(ref string) bool { return ref == "" }),
		Explanation: explanation,
	}
}

func explainedIDs(c *BookCheck) map[string]bool {
	ids := map[string]bool{}
	for _, e := range c.Explainable {
		if e.Explanation != "" {
			ids[e.ID] = true
		}
	}
	return ids
}

// ExplainedFindings describes the findings that the treasurer has explained, with their explanations.
func (c *BookCheck) ExplainedFindings() (all []string) {
	for _, e := range c.Explainable {
		if e.Explanation != "" {
			all = append(all, fmt.Sprintf("%s: %s%s. The treasurer wrote: “%s”", e.Label, e.Text, c.details(e.Refs...), e.Explanation))
		}
	}
	return all
}

// requireFindings rejects a request that explains a finding which its book does not have.
func (k *Local) requireFindings(ctx context.Context, a *BookAct) error {
	var ids []string
	if a.Explain != nil {
		ids = append(ids, a.Explain.Finding)
	}
	for i := range a.Batch {
		if n := a.Batch[i].Explain; n != nil {
			ids = append(ids, n.Finding)
		}
	}
	if ids == nil {
		return nil
	}

	c, err := QuickCheck(ctx, k, BookQuestion{Book: a.Book})
	if err != nil {
		return err
	}
	for _, id := range ids {
		if !slices.ContainsFunc(c.Explainable, func(e ExplainableFinding) bool { return e.ID == id }) {
			return problem.Refuse(problem.ClassNotFound, "no-such-finding", "check the book again, because a finding's ID changes with its facts",
				"the book has no finding %q that can be explained", record.Shorten(id))
		}
	}
	return nil
}

// explanation builds the note that explains a finding.
func explanation(plan *BookActed, n *NewExplanation) (*book.Explanation, error) {
	reason := strings.TrimSpace(n.Reason)
	if reason == "" {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "say what happened", "the explanation is empty")
	}
	plan.What = "the finding " + n.Finding + " is explained: " + reason
	return &book.Explanation{Finding: n.Finding, Reason: reason}, nil
}
