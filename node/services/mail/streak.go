package mail

import (
	"regexp"
	"strings"
)

const (
	// streakLength is the number of addresses in a row whose equal refusals are blamed on the mailbox.
	streakLength = 3
	// longStreak replaces it while the server accepts the mailbox's own address. The addresses are then
	// probably dead, but a limit may also apply only to other domains.
	longStreak = 10
)

// streak finds the limits and policies that no rule knows: they give everybody the same reply.
type streak struct {
	reply     string
	addresses map[string]bool
	refused   []*delivery // as they were while queued
	// suspects has the IDs of the messages that caused a pause, with the value of accepted then.
	suspects map[string]int
	accepted int
}

// variable matches the words of a reply that may differ between attempts, such as a session's ID.
var variable = regexp.MustCompile(` \S*[\d@]\S*`)

// succeeded records that the server accepted a message.
func (s *streak) succeeded() {
	s.accepted++
	s.reply = ""
}

// add records an unclear refusal. If the mailbox is to blame, it returns the messages to queue again.
func (s *streak) add(d *delivery, f *failure) []*delivery {
	if d.Message.RefusedBefore {
		return nil // a repeated mailing puts all dead addresses in a row
	}
	if then, ok := s.suspects[d.Message.ID]; ok && then < s.accepted {
		return nil // the mailbox has worked since, so the recipient is the cause after all
	}
	if reply := variable.ReplaceAllString(f.reply, ""); reply != s.reply {
		s.reply = reply
		s.addresses = map[string]bool{}
		s.refused = nil
	}
	s.addresses[strings.ToLower(d.Address)] = true
	s.refused = append(s.refused, d)
	if n := len(s.addresses); n < streakLength || (f.mailboxWorks && n < longStreak) {
		return nil
	}

	again := s.refused
	s.refused = nil
	if s.suspects == nil {
		s.suspects = map[string]int{}
	}
	for _, d := range again {
		s.suspects[d.Message.ID] = s.accepted
	}
	return again
}
