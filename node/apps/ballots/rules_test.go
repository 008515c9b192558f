package ballots_test

import (
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// TestRulesOfNewBallots: a ballot gets the newest rules only if the nodes that have to count it know them. Otherwise it
// gets the oldest that know all it has, and a motion, which they do not know, is refused with who has to upgrade.
func TestRulesOfNewBallots(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol")))
	p := nodetest.Opened(t, g, store.Options{Key: ledgertest.Key("alice")})
	const newest, unproving, older, unknown = 5, 4, 1, 0 // the newest rules of a party's release
	says := map[string]int{}
	supports := func(version int) records.Counts {
		return func(o ledger.Origin) (counts, known bool) {
			for name, rules := range says {
				if o == ledgertest.Origin(name) {
					return rules >= version, rules != unknown
				}
			}
			return false, false
		}
	}
	e := ballots.NewElections(p.Reader, ballots.ElectionOptions{Writer: p.Writer, Rules: supports})
	motion := &ballots.BallotDraft{Title: "Fee", Questions: []ballots.DraftQuestion{{Text: "Now?", Motion: true}}}
	secret := ballottest.Roof()
	secret.Desks, secret.Sealed = nil, new(ballots.DraftSealed)
	withoutCarol, onRequest := *secret, *secret
	withoutCarol.Sealed = &ballots.DraftSealed{Trustees: []string{"this", short("bob")}}
	onRequest.OlderRules = true
	meeting := &ballots.BallotDraft{Title: "AGM", Meeting: new(ballots.DraftMeeting)}
	recorded := &ballots.BallotDraft{Title: "AGM", Meeting: &ballots.DraftMeeting{Recorded: true}}
	for _, c := range []struct {
		name       string
		bob, carol int
		draft      *ballots.BallotDraft
		want       string // the rules; empty if the ballot is refused
		message    string // part of the refusal, or of the changes and warnings
	}{
		{"all current", newest, newest, motion, `"rules":3`, ""},
		{"secret ballot", newest, newest, secret, `"rules":5`, ""},
		{"secret ballot, trustee without proofs", newest, unproving, secret, `"rules":3`, "upgraded at " + short("carol")},
		{"secret ballot, spare cosigner without proofs", newest, unproving, &withoutCarol, `"rules":5`, short("carol") + " cannot see"},
		{"older rules on request", newest, newest, &onRequest, `"rules":3`, ballots.OlderRulesWarning},
		{"meeting", newest, newest, meeting, `"rules":5`, ""},
		{"meeting, trustee without proofs", newest, unproving, meeting, `"rules":4`, ballots.OlderRulesWarning},
		{"meeting, trustee without meetings", newest, older, meeting, "", "version 4"},
		{"meeting without trustees", newest, newest, recorded, `"rules":4`, ""},
		{"plain ballot, old cosigner", newest, older, ballottest.Roof(), `"rules":1`, short("carol") + " must upgrade"},
		{"motion, old cosigner", newest, older, motion, "", "question 1 is a motion"},
		{"secret ballot, old cosigner", newest, older, secret, "", "the ballot is secret"},
		{"secret ballot, one never seen", unknown, newest, secret, `"rules":2`, "never seen " + short("bob")},
		{"motion, one never seen", unknown, newest, motion, `"rules":3`, "never seen " + short("bob")},
		{"motion, no quorum seen", unknown, unknown, motion, "", "never seen"},
	} {
		t.Run(c.name, func(t *testing.T) {
			says["bob"], says["carol"] = c.bob, c.carol
			act := ballots.Act{Action: election.ActionDefine, Draft: c.draft}
			if c.want == "" {
				refused(t, e, act, "older-nodes", c.message)
				return
			}
			done := ballottest.Act(t, e, act)
			said := strings.Join(append(done.Changes, done.Warnings...), "; ")
			if !strings.Contains(string(done.Payload), c.want) || !strings.Contains(said, c.message) {
				t.Errorf("defined %s, and said %q", done.Payload, said)
			}
		})
	}

	// A dry run needs no network.
	says["bob"], says["carol"] = unknown, unknown
	ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: motion, DryRun: true})

	// Cosigners that turn out to be too old are named, and the ballot does not open without a quorum.
	secret.Title = "Doomed"
	ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: secret})
	says["bob"], says["carol"] = older, older
	if warnings := statusOf(t, e, "Doomed").Warnings; !strings.Contains(strings.Join(warnings, ";"), "have it upgraded") {
		t.Errorf("the status warns of %q", warnings)
	}
	refused(t, e, ballots.Act{Action: election.ActionOpen, Ballot: "Doomed"}, "older-nodes", "too few cosigners")
}

func short(name string) string { return ledgertest.Origin(name).String() }
