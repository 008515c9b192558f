package authority_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/admission"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/access/users"
)

// fields makes a payload of names and values.
func fields(pairs ...string) *record.Dict {
	d := &record.Dict{}
	for i := 0; i < len(pairs); i += 2 {
		d.Set(record.Text(pairs[i]), record.Text(pairs[i+1]))
	}
	return d
}

// servedID is the ID of the one served ballot, whose buuid is "s".
var servedID = record.ContentID{1}

// check checks a record in a public network.
func check(by authority.Author, kind string, payload *record.Dict) error {
	c := authority.ReadClaims(kind, payload, admission.Rules)
	atDesk := c.Event.Ballot == servedID || (!c.Event.NamesBallot && c.Event.BUUID == "s")
	return authority.Needs(&c, authority.Context{AtDesk: atDesk}).Check(by, kind)
}

// signed returns a well-formed statement of a card in the served ballot.
func signed(action string) *record.Dict {
	return fields("Action", action, "ballot", servedID.String(), "reg", servedID.String(), "sig", strings.Repeat("0", 128)).
		Set(record.Text("n"), record.NewInt(1))
}

const (
	all      = "all"  // everybody may
	nodeOnly = "node" // only the node itself may
)

// TestTable is the whole of who may write what: each record, by each role alone, by none, and by
// the operator.
func TestTable(t *testing.T) {
	t.Parallel()
	served := servedID.String()
	withQuestions := fields("title", "x")
	withQuestions.Set(record.Text("questions"), record.List{})
	oddAction := (&record.Dict{}).Set(record.Text("Action"), record.NewInt(1))
	bytesAction := (&record.Dict{}).Set(record.Text("Action"), record.Bytes("view"))
	oddBallot := fields("Action", "register").Set(record.Text("ballot"), record.NewInt(0))
	for _, c := range []struct {
		kind    string
		payload *record.Dict
		want    string // roles with commas between them, or all, or node
	}{
		{"charity", fields("Action", "register", "ballot", "b"), all},
		{"ballots", fields("Action", "define"), all},
		{"Ballot", fields("Action", "define"), all},
		{"key-share", fields("subject", record.ContentID{1}.String()), nodeOnly},
		{"key-share", fields("subject", "boathouse", "state", "lost"), all},
		{"ballot", nil, all},
		{"ballot", fields(), all},
		{"ballot", fields("name", "Mayor", "can1", "A", "can8", "H"), all}, // as the original makes it
		{"ballot", fields("action", "define"), all},
		{"ballot", withQuestions, "officer"},
		{"ballot", fields("Action", "define"), "officer"},
		{"ballot", fields("Action", "serve"), "officer"},
		{"ballot", fields("Action", "open"), "officer"},
		{"ballot", fields("Action", "closing"), "officer"},
		{"ballot", fields("Action", "close"), "officer"},
		{"ballot", fields("Action", "result"), "officer"},
		{"ballot", fields("Action", ""), "officer"},
		{"ballot", fields("Action", "new one"), "officer"},
		{"ballot", oddAction, "officer"},
		{"ballot", fields("Action", "shut"), nodeOnly},
		{"ballot", fields("Action", "view"), nodeOnly},
		{"ballot", fields("Action", "key-offer"), "officer"},
		{"ballot", fields("Action", "key-deal"), nodeOnly},
		{"ballot", fields("Action", "key-ready"), nodeOnly},
		{"ballot", fields("Action", "key-complaint"), nodeOnly},
		{"ballot", fields("Action", "count-sum"), "officer"},
		{"ballot", fields("Action", "count-share"), "officer"},
		{"ballot", bytesAction, "officer"},
		{"ballot", fields("Action", "view", "questions", ""), nodeOnly},
		{"witness", nil, nodeOnly},
		{"witness", fields("x", "y"), nodeOnly},

		{"vote", nil, all},
		{"vote", fields("buuid", "b", "nuuid", "n", "vprim", "A"), all}, // as the original makes it
		{"vote", fields("Action", "register", "buuid", "b"), all},
		{"vote", fields("Action", "unregister", "buuid", "b"), all},
		{"vote", fields("Action", "withdraw", "buuid", "b"), all},
		{"vote", fields("Action", "register", "ballot", "b"), "officer"},
		{"vote", fields("Action", "register", "ballot", ""), "officer"},
		{"vote", oddBallot, "officer"},
		{"vote", fields("Action", "register", "ballot", "b", "sig", "x"), "officer"}, // a signature of a card registers nobody
		{"vote", fields("Action", "register", "ballot", served), "officer"},
		{"vote", fields("Action", "withdraw", "ballot", "b"), "officer"},
		{"vote", fields("Action", "withdraw", "ballot", "b", "sig", ""), "officer"},
		{"vote", fields("Action", "withdraw", "ballot", "b", "sig", "x"), "officer"},
		{"vote", fields("Action", "unregister", "ballot", "b"), "officer"},
		{"vote", fields("Action", "withdraw", "ballot", served), "desk"},
		{"vote", signed("withdraw"), all},
		{"vote", fields("Action", "cast", "ballot", "b"), all},
		{"vote", fields("Action", "cast", "ballot", served), "desk"},
		{"vote", fields("Action", "cast", "ballot", served, "sig", "x"), "desk"},
		{"vote", signed("cast"), all},
		{"vote", fields("vprim", "A", "buuid", "s", "ballot", "x"), "desk"},
		{"vote", fields("Action", "uncast", "ballot", served), "desk"},
		{"vote", fields("Action", "challenge", "ballot", served, "code", "x"), all},
		{"vote", fields("vprim", "A", "buuid", "s"), "desk"},
		{"vote", fields("Action", "unregister", "buuid", "s"), "desk"},
		{"vote", fields("Action", "register", "buuid", "s"), all},

		{"handover", fields("Action", "approve", "proposal", served, "sig", served+served), "admin"},
		{"handover", fields("keys", "boathouse"), all},

		{"book-note", nil, "treasurer"},
		{"book-rejection", nil, "treasurer"},
		{"book", nil, "treasurer"},
		{"book", fields("Action", "create"), "treasurer"},
		{"book", fields("Action", "approve"), "treasurer"},
		{"book", fields("sig", "x"), "treasurer"},
	} {
		name := fmt.Sprintf("%s %v", c.kind, c.payload)
		authors := []authority.Author{{Who: "nobody"}, authority.Operator(), authority.Node()}
		for _, role := range users.RoleNames() {
			r, err := users.ParseRole(role)
			if err != nil {
				t.Fatal(err)
			}
			authors = append(authors, authority.Author{Who: role, Roles: r})
		}
		for _, by := range authors {
			may := c.want == all || by.Node
			if c.want != nodeOnly && c.want != all {
				may = by.Operator || by.Node
				for want := range strings.SplitSeq(c.want, ",") {
					may = may || by.Who == want
				}
			}
			err := check(by, c.kind, c.payload)
			var denied *authority.DeniedError
			if may != (err == nil) || (err != nil && !errors.As(err, &denied)) {
				t.Errorf("%s by %s: %v, want may %v", name, by.Who, err, may)
			}
		}
	}
}

// TestDeniedError: the words name what is missing, and hold little of what a stranger wrote.
func TestDeniedError(t *testing.T) {
	t.Parallel()
	err := check(authority.Author{}, "ballot", fields("Action", strings.Repeat("ä", 5000)+"\x1b[2J"))
	if err == nil || len(err.Error()) > 300 || !strings.Contains(err.Error(), "officer") || strings.Contains(err.Error(), "\x1b") {
		t.Errorf("error %q", err)
	}
	err = check(authority.Author{}, "vote", fields("Action", "withdraw", "ballot", "b"))
	if err == nil || !strings.HasSuffix(err.Error(), "needs the role officer") {
		t.Errorf("error %v", err)
	}
	err = check(authority.Operator(), "ballot", fields("Action", "view"))
	if err == nil || !strings.Contains(err.Error(), "written by the node itself only") {
		t.Errorf("error %v", err)
	}
}

func TestAccessIsReservedOnlyInPrivateNetworks(t *testing.T) {
	t.Parallel()
	for _, action := range []string{"observer", "link", authority.ActionAudience, ""} {
		c := authority.ReadClaims(authority.KindAccess, fields("Action", action), admission.Rules)
		for _, private := range []bool{false, true} {
			// The subject is unknown, so it may be a ballot or a book.
			for roles, want := range map[users.Roles]bool{
				0:                               false,
				users.Treasurer:                 false,
				users.Officer | users.Treasurer: action == authority.ActionAudience,
				users.Admin:                     action != authority.ActionAudience,
			} {
				if err := authority.Needs(&c, authority.Context{Private: private}).Check(authority.Author{Roles: roles}, authority.KindAccess); (err == nil) != (want || !private) {
					t.Errorf("%q by %v, private=%v: %v", action, roles.Names(), private, err)
				}
			}
		}
	}
}

func TestKindsAreThoseOfTheCounts(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{election.KindBallot, election.KindVote, book.Kind, book.KindRejection, book.KindNote} {
		if check(authority.Author{}, kind, fields("Action", string(election.ActionRegister), "ballot", "b")) == nil {
			t.Errorf("kind %s needs no role", kind)
		}
	}
}

func TestBallotsAndVotesNeedAParser(t *testing.T) {
	t.Parallel()
	for kind, want := range map[string]bool{election.KindBallot: false, election.KindVote: false, "note": true} {
		c := authority.ReadClaims(kind, fields("name", "Mayor"), nil)
		if err := authority.Needs(&c, authority.Context{}).Check(authority.Operator(), kind); (err == nil) != want {
			t.Errorf("kind %s: %v", kind, err)
		}
	}
}
