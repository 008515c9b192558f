package change

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/model"
)

// thorough reports whether to search the large networks too, and to replay more traces.
func thorough() bool { return os.Getenv("PYVNODE_MODELS") == "all" }

// TestModel explores the model of the handover, and replays traces on real parties.
func TestModel(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	const a, d = model.Set(1 << 0), model.Set(1 << 3)
	stuck := []model.Claim{model.CanFinish}
	all := []model.Claim{model.OneSuccessor, model.KeepsConfirmed, model.CanFinish}

	for _, c := range []struct {
		name   string
		model  model.Handover
		broken []model.Claim
		large  bool
	}{
		{
			name:  "3 of 4, all are honest",
			model: model.Handover{Signers: 4, Quorum: 3},
		},
		{
			name:  "3 of 4, a signer is Byzantine",
			model: model.Handover{Signers: 4, Quorum: 3, Byzantine: d},
		},
		{
			name:   "3 of 4, the proposer is Byzantine",
			model:  model.Handover{Signers: 4, Quorum: 3, Byzantine: a},
			broken: stuck,
			large:  true,
		},
		{
			name:   "3 of 4, a signer is lost",
			model:  model.Handover{Signers: 4, Quorum: 3, Losses: 1},
			broken: stuck,
			large:  true,
		},
		{
			name:  "3 of 4, a signer is restored",
			model: model.Handover{Signers: 4, Quorum: 3, Restores: 1},
		},
		{
			name:  "3 of 4, a restored signer cannot reproduce its cut",
			model: model.Handover{Signers: 4, Quorum: 3, Restores: 1, LosesEntries: true},
			large: true,
		},
		{
			name:   "3 of 4, one is restored and one Byzantine",
			model:  model.Handover{Signers: 4, Quorum: 3, Byzantine: d, Restores: 1, LosesEntries: true},
			broken: all,
			large:  true,
		},
		{
			name:  "3 of 4, two proposals",
			model: model.Handover{Signers: 4, Quorum: 3, Rivals: true},
		},
		{
			name:   "3 of 4, two proposals, one Byzantine",
			model:  model.Handover{Signers: 4, Quorum: 3, Rivals: true, Byzantine: a},
			broken: stuck,
		},
		{
			name:   "3 of 4, two proposals and force",
			model:  model.Handover{Signers: 4, Quorum: 3, Rivals: true, Force: true},
			broken: stuck,
		},
		{
			name:  "2 of 3, a signer is lost",
			model: model.Handover{Signers: 3, Quorum: 2, Losses: 1},
		},
		{
			name:  "2 of 3, a signer is restored",
			model: model.Handover{Signers: 3, Quorum: 2, Restores: 1},
		},
		{
			name:  "2 of 3, a restored signer cannot reproduce its cut",
			model: model.Handover{Signers: 3, Quorum: 2, Restores: 1, LosesEntries: true},
		},
		{
			name:   "2 of 3, a restore does not wait",
			model:  model.Handover{Signers: 3, Quorum: 2, Restores: 1, Override: true},
			broken: all[:2],
		},
		{
			name:  "2 of 3, two proposals and force",
			model: model.Handover{Signers: 3, Quorum: 2, Rivals: true, Force: true},
		},
		{
			name:   "2 of 3, beyond the fault model",
			model:  model.Handover{Signers: 3, Quorum: 2, Byzantine: a},
			broken: all[:2],
			large:  true,
		},
		{
			name:  "2 of 2, a signer is restored",
			model: model.Handover{Signers: 2, Quorum: 2, Restores: 1},
		},
		{
			name:   "2 of 2, a restored signer cannot reproduce its cut",
			model:  model.Handover{Signers: 2, Quorum: 2, Restores: 1, LosesEntries: true},
			broken: stuck,
		},
		{
			name:   "planted: 2 of 4",
			model:  model.Handover{Signers: 4, Quorum: 2, Rivals: true},
			broken: []model.Claim{model.OneSuccessor},
		},
		{
			name:   "planted: a signer writes after its seal",
			model:  model.Handover{Signers: 4, Quorum: 3, WritesAfterSeal: true},
			broken: []model.Claim{model.KeepsConfirmed},
		},
		{
			name:   "planted: a lost cut prevents a takeover",
			model:  model.Handover{Signers: 3, Quorum: 2, Restores: 1, LosesEntries: true, FollowsLostCut: true},
			broken: stuck,
		},
	} {
		if c.large && !thorough() {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			m := &c.model
			r := model.Explore(m)
			t.Logf("%d states", r.States())
			if !slices.Equal(r.Broken(), slices.Sorted(slices.Values(c.broken))) {
				t.Errorf("broken are %q, expected %q", r.Broken(), c.broken)
			}
			for _, claim := range r.Broken() {
				t.Logf("not true: %s\n%s", claim, describeTrace(r.Counterexamples[claim]))
			}

			if 2*m.Quorum > m.Signers { // no genesis document allows a smaller quorum
				replayCounterexamples(t, m, r)
				replaySamples(t, m, r)
			}
		})
	}
}

// replayCounterexamples checks that the real parties break the same claims as the model, unless the
// model has a bug that they lack.
func replayCounterexamples(t *testing.T, m *model.Handover, r *model.Result[model.HandoverStep]) {
	for claim, trace := range r.Counterexamples {
		t.Run(string(claim), func(t *testing.T) {
			broken, followed := replayTrace(t, m, trace)
			if followed && slices.Contains(broken, claim) == m.FollowsLostCut {
				t.Errorf("the real parties break %q", broken)
			}
		})
	}
}

// replaySamples checks that the real parties break no more claims than the model.
func replaySamples(t *testing.T, m *model.Handover, r *model.Result[model.HandoverStep]) {
	samples := 4
	if thorough() {
		samples = 20
	}

	// A takeover is a race, of which the replay tries one order. A restored signer that does not get its
	// whole log back can fork it, and the model has no frozen logs.
	mayStall := func(s model.HandoverStep) bool {
		return s.Action == model.Name || (s.Action == model.Restore && (m.Byzantine != 0 || m.Override))
	}

	for i, trace := range r.Sample(samples) {
		allowed := m.Broken(model.After(m, trace))
		if slices.ContainsFunc(trace, mayStall) {
			allowed = append(allowed, model.CanFinish)
		}

		t.Run(fmt.Sprint("sample ", i), func(t *testing.T) {
			broken, _ := replayTrace(t, m, trace)
			for _, claim := range broken {
				if !slices.Contains(allowed, claim) {
					t.Errorf("the real parties break %q, but not the model:\n%s", claim, describeTrace(trace))
				}
			}
		})
	}
}

func describeTrace(trace []model.HandoverStep) string {
	var lines []string
	for _, step := range trace {
		lines = append(lines, step.String())
	}
	return strings.Join(lines, "\n")
}
