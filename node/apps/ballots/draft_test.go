package ballots_test

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
)

// TestExampleDraft: what officers begin with is a ballot that can be defined, and says in full what
// it says.
func TestExampleDraft(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 11, 1, 12, 0, 0, 0, time.UTC)
	raw, err := json.Marshal(ballots.ExampleDraft(now))
	nodetest.Must(t, err)
	d, err := ballots.ReadBallotDraft(raw)
	nodetest.Must(t, err)
	if !reflect.DeepEqual(d, ballots.ExampleDraft(now)) {
		t.Fatalf("read as %+v", d)
	}
	own := ledgertest.Origin("alice")
	d.Sealed = &ballots.DraftSealed{Trustees: []string{"this"}, Threshold: 1} // as an office fills them in
	def, err := d.Definition(own, nil)
	nodetest.Must(t, err)
	if def.Opens != "2026-12-01T08:00:00+01:00" || !def.SoleTrustee() || def.Registrar != own || def.UUID == "" {
		t.Errorf("defined as %+v", def)
	}
	again, err := ballots.DraftOf(def).Definition(own, nil)
	nodetest.Must(t, err)
	if !reflect.DeepEqual(again, def) {
		t.Errorf("defined anew as %+v, want %+v", again, def)
	}
}

// TestDraftDefaults: a title and labels are enough.
func TestDraftDefaults(t *testing.T) {
	t.Parallel()
	d, err := ballots.ReadBallotDraft([]byte(`{"title": " New roof ", "questions": [{"text": "Now?", "options": ["Yes", "No", "yes", "Jein, später", "Да"]}]}`))
	nodetest.Must(t, err)
	def, err := d.Definition(ledgertest.Origin("alice"), nil)
	nodetest.Must(t, err)
	q := def.Questions[0]
	want := election.Question{ID: "q1", Text: "Now?", Max: 1, Seats: 1, Options: []election.Option{
		{ID: "yes", Label: "Yes"}, {ID: "no", Label: "No"}, {ID: "o3", Label: "yes"}, {ID: "o4", Label: "Jein, später"}, {ID: "o5", Label: "Да"},
	}}
	if def.Title != "New roof" || def.Voters != election.ByCard || !reflect.DeepEqual(q, want) {
		t.Errorf("defined as %+v", def)
	}
}

// TestMotionDraft: a motion needs nothing but its text, and statutes can ask for more.
func TestMotionDraft(t *testing.T) {
	t.Parallel()
	define := func(question string) election.Question {
		t.Helper()
		d, err := ballots.ReadBallotDraft([]byte(`{"title": "Fee", "questions": [` + question + `]}`))
		nodetest.Must(t, err)
		def, err := d.Definition(ledgertest.Origin("alice"), nil)
		nodetest.Must(t, err)
		return def.Questions[0]
	}
	q := define(`{"text": "Shall it be raised?", "motion": true}`)
	if len(q.Options) != 3 || q.Options[2].Label != "Abstain" || *q.Threshold != (election.Threshold{Of: election.OfForAndAgainst, More: [2]int64{1, 2}}) {
		t.Errorf("defined as %+v, threshold %+v", q, q.Threshold)
	}
	q = define(`{"text": "Soll er steigen?", "motion": true, "options": ["Ja", "Nein"], "threshold": {"of": "registered", "least": [2, 3]}, "turnout": {"more": [1, 2]}}`)
	if q.Options[0].Label != "Ja" || *q.Threshold != (election.Threshold{Of: election.OfRegistered, Least: [2]int64{2, 3}}) ||
		*q.Turnout != (election.Threshold{Of: election.OfRegistered, More: [2]int64{1, 2}}) {
		t.Errorf("defined as %+v, threshold %+v, turnout %+v", q, q.Threshold, q.Turnout)
	}
}

// TestSecretDraft: a draft makes a ballot secret, and says who keeps the key.
func TestSecretDraft(t *testing.T) {
	t.Parallel()
	own, other := ledgertest.Origin("alice"), ledgertest.Origin("bob")
	parties := ledger.Parties{own: "Hall", other: "Press"}
	draft := func(sealed string) (*election.Definition, error) {
		d, err := ballots.ReadBallotDraft([]byte(`{"title": "Board", "questions": [{"text": "Who?", "options": ["Ana", "Ben"]}], "sealed": ` + sealed + `}`))
		nodetest.Must(t, err)
		return d.Definition(own, parties)
	}
	def, err := draft(`{"trustees": ["this", "Press"], "threshold": 2}`)
	nodetest.Must(t, err)
	if want := (&election.Sealed{Trustees: []ledger.Origin{own, other}, Threshold: 2}); !reflect.DeepEqual(def.Sealed, want) || def.Voters != election.ByCard || def.Overwrite != election.MaxSealedOverwrite {
		t.Errorf("defined as %+v, with %+v", def, def.Sealed)
	}
	again, err := ballots.DraftOf(def).Definition(own, parties)
	nodetest.Must(t, err)
	if !reflect.DeepEqual(again, def) {
		t.Errorf("defined anew as %+v, want %+v", again, def)
	}
	for sealed, want := range map[string]string{
		`{"trustees": ["this", "Nobody"]}`:               `trustee "Nobody" is neither a party`,
		`{"trustees": ["this", "this"], "threshold": 2}`: "listed twice",
		`true`: "at least 2 trustees", // of a network that it does not know here
	} {
		if _, err := draft(sealed); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", sealed, err, want)
		}
	}
}

// TestDraftOfOriginal: a ballot that the original server's programs made is a draft of one question.
func TestDraftOfOriginal(t *testing.T) {
	t.Parallel()
	packed := ledgertest.Fresh(t, ledgertest.Texts("name", "Mayor 2026", "can1", "Ana Núñez", "can2", "Ben", "can3", "None", "can8", ""))
	r, err := record.Parse(packed)
	nodetest.Must(t, err)
	asJSON, err := r.MarshalJSON()
	nodetest.Must(t, err)
	line, err := ledger.AppendJSONLine(nil, &ledger.JSONLine{Kind: "ballot", Record: r})
	nodetest.Must(t, err)
	for _, text := range [][]byte{packed, asJSON, line} {
		d, err := ballots.ReadBallotDraft(text)
		nodetest.Must(t, err)
		def, err := d.Definition(ledgertest.Origin("alice"), nil)
		nodetest.Must(t, err)
		if def.Title != "Mayor 2026" || !def.Original || len(def.Questions) != 1 || len(def.Questions[0].Options) != 2 ||
			def.Questions[0].Options[0].Label != "Ana Núñez" {
			t.Errorf("defined as %+v", def)
		}
	}
}

// TestBadDraft: what is wrong is said in words.
func TestBadDraft(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		`{"title": "x", "opnes": "now"}`: `no ballot has a field "opnes"`,
		`{"title": 5}`:                   "title",
		`nonsense`:                       "not a draft",
		"PK\x03\x04":                     "archive",
		`{"title": "x", "questions": [{"text": "y", "options": [{"label": "a", "colour": "red"}]}]}`: "colour",
	} {
		if _, err := ballots.ReadBallotDraft([]byte(text)); err == nil || !strings.Contains(err.Error(), want) || nodetest.InputReason(err) != records.BadDraft {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
	for text, want := range map[string]string{
		`{"title": "x", "questions": []}`: "question",
		`{"title": "x", "questions": [{"text": "y", "options": ["a", "b"]}], "desks": ["bob"]}`:                                                            `desk "bob" is neither a party`,
		`{"title": "x", "questions": [{"text": "y", "options": ["a", "b"]}], "opens": "2026-12-01 08:00"}`:                                                 "with a zone",
		`{"title": "x", "questions": [{"text": "y", "options": ["a", "b"]}], "opens": "noon", "zone": "Europe/Madrid"}`:                                    "is not a time",
		`{"title": "x", "questions": [{"text": "y", "options": ["a", "b"]}], "opens": "2026-12-01 08:00", "zone": "Europe/Madird"}`:                        `no time zone "Europe/Madird"`,
		`{"title": "x", "questions": [{"text": "y", "options": ["a", "b"]}], "opens": "2026-12-01T20:00:00+01:00", "closes": "2026-12-01T08:00:00+01:00"}`: "which is not later",
		`{"title": "x", "questions": [{"text": "y", "options": ["a", "b"], "max": -1}]}`:                                                                   "at least 1",
		`{"title": "x", "questions": [{"text": "y", "options": ["a", "b"], "max": 3}]}`:                                                                    "3",
		`{"title": "x", "questions": [{"text": "y", "options": ["a", "b"]}], "personal": true}`:                                                            "set original too",
		`{"title": "x", "questions": [{"text": "y", "options": ["a", "b"]}], "autoclose": true}`:                                                           "no planned end",
		`{"title": "x", "questions": [{"text": "y", "options": ["a", "b"]}], "language": "tlh"}`:                                                           "language: want one of",
		`{"title": "x", "questions": [{"text": "y", "options": ["a", "b"]}], "voters": "mail"}`:                                                            "mail",
		`{"title": "x", "questions": [{"text": "y", "options": ["a", "None"]}], "original": true}`:                                                         "blank vote to the original server's programs",
	} {
		d, err := ballots.ReadBallotDraft([]byte(text))
		nodetest.Must(t, err)
		if _, err := d.Definition(ledgertest.Origin("alice"), nil); err == nil || !strings.Contains(err.Error(), want) || nodetest.InputReason(err) != records.BadDraft {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}

func TestDefaultsOfADefinition(t *testing.T) {
	t.Parallel()
	own := ledgertest.Origin("alice")
	secret := `, "sealed": {"trustees": ["this"], "threshold": 1}`
	for _, c := range []struct {
		name      string
		fields    string
		voters    election.Voters
		overwrite int
	}{
		{"voters use cards, and may change their votes at will", "", election.ByCard, -1},
		{"a desk is offered beside cards", `, "desks": ["this"]`, election.ByBoth, -1},
		{"the draft can allow desks alone", `, "desks": ["this"], "voters": "desk"`, election.ByDesk, -1},
		{"a secret vote can be changed a few times", secret, election.ByCard, election.MaxSealedOverwrite},
		{"the draft can forbid changes", secret + `, "overwrite": 0`, election.ByCard, 0},
	} {
		d, err := ballots.ReadBallotDraft([]byte(`{"title": "x", "questions": [{"text": "y", "options": ["a", "b"]}]` + c.fields + `}`))
		nodetest.Must(t, err)
		def, err := d.Definition(own, nil)
		nodetest.Must(t, err)
		if def.Voters != c.voters || def.Overwrite != c.overwrite {
			t.Errorf("%s: voters %s, overwrite %d", c.name, def.Voters, def.Overwrite)
		}
	}
}
