package legacytest

import (
	"strings"
	"testing"

	"pyvnode/ledger/record"
)

func TestCompareReplies(t *testing.T) {
	t.Parallel()
	// list splits a reply at "|".
	list := func(text string) (reply record.List) {
		for item := range strings.SplitSeq(text, "|") {
			reply = append(reply, record.Text(item))
		}
		return reply
	}
	const (
		site      = "11111111-1111-4111-8111-111111111111"
		otherSite = "22222222-2222-4222-8222-222222222222"
		stat      = "OK|f|644|1|1|1|1|1|50|1"
	)
	p := &Peer{Greeting: list("OK|hello|conn-7")}

	for _, c := range []struct {
		name, command   string
		recorded, reply string
		knownSite       string
		match           bool
	}{
		{"equal replies match", "pwd", "OK|/", "OK|/", "", true},
		{"other text differs", "pwd", "OK|/", "OK|/a", "", false},
		{"another length differs", "pwd", "OK|/", "OK|/|a", "", false},
		{"a listing may have any order", "lsd", "OK|a|b", "OK|b|a", "", true},
		{"a failed listing may not", "ls", "ERR|a|b", "ERR|b|a", "", false},
		{"other replies may not", "pwd", "OK|a|b", "OK|b|a", "", false},
		{"stat may have other IDs and times", "stat", stat, "OK|f|644|2|2|2|2|2|50|2", "", true},
		{"stat must have numbers for them", "stat", stat, "OK|f|644|x|1|1|1|1|50|1", "", false},
		{"stat must have the mode", "stat", stat, "OK|f|600|1|1|1|1|1|50|1", "", false},
		{"stat must have the size", "stat", stat, "OK|f|644|1|1|1|1|1|51|1", "", false},
		{"an error may omit the server's path", "stat", "ERR|no <dataroot>/a", "ERR|no a", "", true},
		{"an error must not show a path", "stat", "ERR|no <dataroot>/a", "ERR|no /srv/a", "", false},
		{"an exception may have any text", "x", "ERR|on processing request.|a", "ERR|on processing request.|b", "", true},
		{"the first site ID may be any UUID", "x", "OK|" + recordedSite, "OK|" + site, "", true},
		{"a site ID must be a UUID", "x", "OK|" + recordedSite, "OK|site", "", false},
		{"the site ID must not change", "x", "OK|" + recordedSite, "OK|" + otherSite, site, false},
		{"the connection ID is the greeting's", "id", "OK|conn-1", "OK|conn-7", "", true},
		{"the recorded connection ID differs", "id", "OK|conn-1", "OK|conn-1", "", false},
		{"an error has no connection ID", "id", "ERR|no", "ERR|no", "", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := &replay{site: c.knownSite}
			if problem := r.compare(p, c.command, list(c.recorded), list(c.reply)); (problem == "") != c.match {
				t.Errorf("the difference is %q, want match = %v", problem, c.match)
			}
		})
	}

	if new(replay).compare(p, "pwd", list("OK"), record.Tuple(list("OK"))) == "" {
		t.Error("a tuple matches a list")
	}
}
