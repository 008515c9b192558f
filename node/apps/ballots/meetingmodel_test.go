package ballots_test

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/recounttest"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/web/public"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/services/motions"
)

// modelWording is a motion's text and its spending limit in pounds.
type modelWording struct {
	text  string
	limit int64
}

func (w modelWording) amount() string { return fmt.Sprint(w.limit, " GBP") }

func (w modelWording) String() string {
	return fmt.Sprintf("%s\nSpending limit: %d.00 GBP", w.text, w.limit)
}

// modelVote is the model's record of one opened item.
type modelVote struct {
	ballot    record.ContentID
	wording   modelWording
	amendment bool
	present   int64
	outcome   election.MotionOutcome // empty if it was abandoned
}

// meetingModel runs a random meeting, and keeps its own notes without asking the node. v0 never
// leaves, and is the only proxy holder; v5 is the only member who gives a proxy.
type meetingModel struct {
	*mortalOffice
	random           *rand.Rand
	inRoom, attended map[string]bool
	represented      bool
	votes            []modelVote
	serial           int64
}

func (m *meetingModel) oneIn(n int) bool { return m.random.IntN(n) == 0 }

func (m *meetingModel) newWording() modelWording {
	m.serial++
	return modelWording{fmt.Sprintf("Spend £5k on plan-%03d.", m.serial), 100 * m.serial}
}

func (m *meetingModel) do(c ballots.Chairing) *ballots.MeetingStatus {
	m.Helper()
	if m.oneIn(8) {
		m.restart()
	}
	s, err := m.try(c)
	nodetest.Must(m.T, err)
	return s
}

// comeAndGo lets a member arrive or leave, and perhaps grants or ends the proxy.
func (m *meetingModel) comeAndGo() {
	if m.oneIn(3) {
		m.serial++
		in := &ballots.Registering{Replaces: "v5", Card: election.CardKeyOf(ledgertest.Key(fmt.Sprint(m.serial))).String()}
		if in.InPerson = m.represented; !in.InPerson {
			in.Proxy = "v0"
		}
		ballottest.Act(m.T, m.e, ballots.Act{Action: election.ActionRegister, Ballot: "Meeting", Register: in})
		m.represented = !m.represented
		delete(m.inRoom, "v5")
	}
	voter := fmt.Sprint("v", 1+m.random.IntN(5))
	if !m.represented && m.oneIn(2) {
		voter = "v5"
	}
	switch {
	case voter == "v5" && m.represented:
	case m.inRoom[voter]:
		m.attend(nil, []string{voter})
		delete(m.inRoom, voter)
	default:
		m.queue(voter)
		m.inRoom[voter], m.attended[voter] = true, true
	}
}

// take votes on an item until it has a result.
func (m *meetingModel) take(item string, wording modelWording, amendment bool) modelVote {
	for {
		m.comeAndGo()
		by := []election.Method{"", "", election.ByHands, election.ByPaper}[m.random.IntN(4)]
		shown := m.do(ballots.Chairing{Action: ballots.ChairOpen, Item: item, By: by, AcceptRisk: true}).Item
		v := modelVote{ballot: shown.Ballot, wording: wording, amendment: amendment, present: int64(len(m.inRoom))}
		if m.represented {
			v.present++
		}
		if got := shown.Definition.Questions[0].Details; got != wording.String() || shown.Attendance.Present.Number != v.present {
			m.Fatalf("phones show %q to %v, want %+v", got, shown.Attendance.Present, v)
		}
		if m.oneIn(8) {
			m.do(ballots.Chairing{Action: ballots.ChairStop})
		} else {
			v.outcome = m.count(shown)
		}
		if m.votes = append(m.votes, v); v.outcome != "" {
			return v
		}
	}
}

// count lets those in the room vote, and closes the item. It returns "" if the item has no result.
func (m *meetingModel) count(item *ballots.ItemState) election.MotionOutcome {
	answers, totals := make([]string, 5), map[string]int64{}
	for i := range answers {
		if m.inRoom[fmt.Sprint("v", i)] {
			answers[i] = []string{"yes", "no"}[m.random.IntN(5)/3]
			totals[answers[i]]++
		}
	}
	closing := ballots.Chairing{Action: ballots.ChairClose}
	if item.Definition.By == "" {
		m.vote(item.Ballot, answers...)
	} else {
		closing.Figures = []ballots.TellersFigures{{Votes: totals}}
	}
	keyLost := item.Secret && m.oneIn(3)
	if keyLost {
		m.loseKeys()
	}
	m.do(closing)

	switch yes, no := totals["yes"], totals["no"]; {
	case keyLost, item.Secret && yes+no < 3:
		return ""
	case yes == no && m.oneIn(2):
		ballottest.Act(m.T, m.e, castingVote(item.Ballot))
	case yes <= no:
		return election.Rejected
	}
	return election.Carried
}

// debate takes a motion through edits and amendments to its vote.
func (m *meetingModel) debate(number string) {
	wording, secret := m.newWording(), m.oneIn(2)
	m.do(ballots.Chairing{Action: ballots.ChairAdd, Drafts: motionDraft(wording.text, wording.amount(), secret)})
	if m.oneIn(2) {
		m.do(ballots.Chairing{Action: ballots.ChairAnnounce})
		wording = m.newWording()
		m.do(ballots.Chairing{Action: ballots.ChairEdit, Drafts: motionDraft(wording.text, wording.amount(), secret)})
	}
	restore, moved := m.backUpAgenda(), wording

	amendments := make([]modelWording, 1+m.random.IntN(3))
	for i := range amendments {
		amendments[i] = m.newWording()
		m.do(ballots.Chairing{Action: ballots.ChairAmend, Item: number, Text: amendments[i].text, Amount: amendments[i].amount()})
	}
	for i, proposed := range amendments {
		item := number + string(rune('a'+i))
		if wording != moved {
			m.refuses(ballots.Chairing{Action: ballots.ChairOpen, Item: item}, "outdated-amendment")
			proposed = m.newWording()
			m.do(ballots.Chairing{Action: ballots.ChairRestate, Item: item, Text: proposed.text, Amount: proposed.amount()})
		}
		if m.take(item, proposed, true).outcome == election.Carried {
			wording = proposed
		}
		if m.oneIn(4) {
			restore() // the remaining amendments are lost
			break
		}
	}
	m.take(number, wording, false)
	m.refuses(ballots.Chairing{Action: ballots.ChairOpen, Item: number}, "already")
}

// backUp returns a function that restores the ledger and the agenda, as on a node without partners.
// The model then forgets everything that happened since.
func (m *meetingModel) backUp() (restore func()) {
	var entries bytes.Buffer
	_, err := m.party.Reader.ExportEntries(m.Context(), &entries, nil)
	nodetest.Must(m.T, err)
	restoreAgenda, saved := m.backUpAgenda(), *m
	saved.inRoom, saved.attended = maps.Clone(m.inRoom), maps.Clone(m.attended)

	return func() {
		m.party = nodetest.Opened(m.T, m.Genesis(), store.Options{Key: ledgertest.Key("alice")})
		m.Writer = m.party.Writer
		_, err := intake.RestoreEntries(m.Context(), m.party.S, &entries, nil)
		nodetest.Must(m.T, err)
		restoreAgenda()
		saved.serial = m.serial // a lost wording must not come back
		*m = saved
	}
}

// checkVote compares the notes on a vote with its tally, the books and the summary.
func (m *meetingModel) checkVote(v modelVote, summary *election.ItemSummary) {
	if _, err := m.e.Act(m.Context(), castingVote(v.ballot), nil); err == nil && v.amendment {
		m.Errorf("%+v was decided after the next vote", v)
	} else if err == nil {
		v.outcome = election.Carried
		summary = nil // it predates this casting vote
	}
	t := tallyOf(m.T, m.e, v.ballot.String())
	got := []string{fmt.Sprint(t.Definition.Questions[0].Details, t.Item.Attendance.Present.Number, t.OutcomeOf(0).Motion, t.Item.Invalid)}
	if summary != nil {
		outcome := append(summary.Outcome, election.SummaryOutcome{})[0].Motion
		got = append(got, fmt.Sprint(summary.Questions[0].Details, summary.Attendance.Present.Number, outcome))
	}
	if want := fmt.Sprint(v.wording.String(), v.present, v.outcome); !slices.Equal(slices.Compact(got), []string{want}) {
		m.Errorf("the tally and the summary have %q, want %q", got, want)
	}

	cited, err := motions.Finder{Ballots: m.e}.Of(m.Context(), v.ballot.String(), nil)
	nodetest.Must(m.T, err)
	authorises := v.outcome == election.Carried && !v.amendment
	if c := cited[0]; c.Wording != v.wording.text || c.Amount.Units != 100*v.wording.limit || authorises != (c.State == books.MotionCarried) {
		m.Errorf("the books have %+v, want %+v", c, v)
	}
}

// checkMinutes requires each vote's attendance, wording and outcome in the printed minutes, in order.
func (m *meetingModel) checkMinutes() {
	raw, err := public.Paper(m.Context(), m.e, m.Genesis(), ballots.BallotQuestion{Ballot: "Meeting"}, public.Minutes, language.English, nil)
	nodetest.Must(m.T, err)
	decisions := regexp.MustCompile(`(?s)<div class="decision">.*?</p>`).FindAllString(string(raw), -1)
	rows := strings.Split(string(raw), "Present: ")[1:]
	if len(decisions) != len(m.votes) || len(rows) != len(m.votes) {
		m.Fatalf("the minutes have %d decisions and %d rows for %d votes", len(decisions), len(rows), len(m.votes))
	}
	for i, v := range m.votes {
		s := decisions[i]
		wording := strings.ReplaceAll(v.wording.String(), "\n", " ")
		// A vote without a result does not repeat a wording that another vote has decided.
		decides := func(other modelVote) bool { return other.wording == v.wording && other.outcome != "" }
		worded := strings.Contains(s, wording) || (v.outcome == "" && slices.ContainsFunc(m.votes, decides))
		if !strings.HasPrefix(rows[i], fmt.Sprint(v.present, " of 6")) || !worded ||
			strings.Contains(s, "<b>carried") != (v.outcome == election.Carried) || strings.Contains(s, "<b>lost") != (v.outcome == election.Rejected) {
			m.Errorf("the minutes have %q, want %+v", s, v)
		}
	}
}

func TestRandomMeetings(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	for seed := range uint64(ledgertest.Number(t, "PYVNODE_MEETINGS", 4)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			m := &meetingModel{
				mortalOffice: openMeeting(t, new(ballots.DraftMeeting)), random: rand.New(rand.NewPCG(seed, 0)), represented: true,
				inRoom:   map[string]bool{"v0": true, "v1": true, "v2": true},
				attended: map[string]bool{"v0": true, "v1": true, "v2": true, "v5": true},
			}
			m.attend([]string{"v0", "v1", "v2"}, nil)
			for _, number := range []string{"1", "2", "3"} {
				if number != "1" && m.oneIn(2) {
					restore := m.backUp()
					m.debate(number)
					restore()
				}
				m.debate(number)
			}
			m.do(ballots.Chairing{Action: ballots.ChairEnd})

			s, err := ballots.SummaryOf(t.Context(), m.e, ballots.BallotQuestion{Ballot: "Meeting"}, nil)
			nodetest.Must(t, err)
			if got := s.Document.Meeting.Attended.Number; got != int64(len(m.attended)) {
				t.Errorf("%d attended, want %v", got, m.attended)
			}
			m.checkMinutes()
			for i, v := range m.votes {
				m.checkVote(v, &s.Document.Items[i])
			}
			var export bytes.Buffer
			_, err = m.party.Reader.ExportEntries(t.Context(), &export, nil)
			nodetest.Must(t, err)
			ledgertest.Verifier(t, m.Genesis(), []ledgertest.Case{{Name: "summary", Export: export.Bytes(), Summary: s.Bytes}})
			if recounttest.NewVerifier(t).Compare("meeting", export.Bytes()).Fails {
				t.Error("the recount fails")
			}
		})
	}
}
