//go:build unix

package simulation

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// summary holds the output of "election summary".
type summary struct {
	Digest   string
	ReadOnly bool `json:"read_only"`
	Signed   []string
	Document struct {
		Items []struct {
			State   string
			Outcome []struct{ Motion string }
		}
	}
}

func (m *machine) summary(title string) summary {
	return decode[summary](m.run("election", "summary", title))
}

// meeting holds a meeting with two secret motions: one is stopped, and one is carried. A sole party
// leaves the minutes unsigned.
func (w *world) meeting([]string) {
	w.closeBallot(nil)
	title := fmt.Sprintf("Meeting%03d", w.next())
	chair := func(command string, args ...string) {
		w.office.run(append([]string{"meeting", command, title}, args...)...)
		w.settle()
	}
	w.office.run("meeting", "define", "--title", title)
	cards := w.issueCards(title, w.write("roll.csv", members), "--map", "Member no.=uuid")
	chair("add", "--title", "Roof", "--motion", "--sealed")
	chair("add", "--title", "Door", "--motion", "--sealed")
	for _, m := range w.partners {
		m.run("meeting", "consent", title)
	}
	chair("start")
	chair("check-in", "1", "2", "3", "4")
	chair("open", "1")
	chair("stop")
	chair("open", "2")
	for _, card := range cards {
		w.cast(card, "yes")
	}
	chair("close")
	w.eventually("the second motion is carried", func() {
		items := w.office.summary(title).Document.Items
		require(len(items) == 2 && items[0].State == "stopped" && len(items[1].Outcome) == 1 && items[1].Outcome[0].Motion == "carried", "%+v", items)
	})
	chair("end")

	if len(w.partners) > 0 {
		for _, m := range w.parties() {
			w.eventually("the minutes can be signed", func() { m.run("election", "certify", title) })
		}
	}
	w.meetings = append(w.meetings, title)
	w.set(fact{kindMeeting, title}, w.office.summary(title).Digest)
}

// writeMinutes enters or replaces the apologies and a note of the latest meeting.
func (w *world) writeMinutes([]string) {
	if len(w.facts.ids(kindMeeting)) == 0 {
		w.ensure(everyone)
		w.meeting(nil)
	}
	title := slices.Max(w.facts.ids(kindMeeting))
	apology := fmt.Sprint("Absentee-", w.next())
	note := fmt.Sprint("Remark-", w.next())

	w.office.unlocked("meeting", "names", title, "--apologies", apology)
	w.office.unlocked("meeting", "names", title, "2", "--notes", note)
	w.set(fact{kindMinutes, title}, apology+" "+note)

	require(!privateText.Match(w.office.run("election", "minutes", title)), "the public minutes have private text")
}

var privateText = regexp.MustCompile(`(Absentee|Remark)-\d+`)

// privateMinutes returns the texts from writeMinutes that a meeting's minutes contain.
func (m *machine) privateMinutes(title string) string {
	minutes := m.unlocked("election", "minutes", title, "--names")
	return strings.Join(privateText.FindAllString(string(minutes), -1), " ")
}

func (m *machine) observeMeetings(got facts) {
	for _, title := range m.w.meetings {
		if out, err := m.try("election", "summary", title); !hasReason(err, "no-such-ballot") {
			got.put(fact{kindMeeting, title}, decode[summary](must(out, err)).Digest)
			got.put(fact{kindMinutes, title}, m.privateMinutes(title))
		}
	}
}

// unsignedMinutes returns the titles of the current network's meetings that nobody has signed.
func (w *world) unsignedMinutes() []string {
	return slices.DeleteFunc(w.facts.ids(kindMeeting), func(title string) bool {
		s := w.office.summary(title)
		return s.ReadOnly || len(s.Signed) > 0
	})
}
