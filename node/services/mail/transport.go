package mail

import (
	"context"
	"strings"
	"time"
	"unicode"

	"pyvnode/node/base/problem"
)

// sendTimeout limits one attempt to hand over a message.
const sendTimeout = 2 * time.Minute

// transport hands messages to a mail server. It connects when needed.
type transport interface {
	// send returns nil if the server accepted the message. It calls proceed just before the content
	// leaves, and gives up if that returns false.
	send(ctx context.Context, from, to string, message []byte, proceed func() bool) *failure
	// probe checks, without sending anything, that the server would take a message from the mailbox to itself.
	probe(ctx context.Context) *failure
	close()
}

func (s *Service) newTransport(setup *Setup) transport {
	if s.o.Sendmail != "" {
		return sendmail(s.o.Sendmail)
	}
	return &smtpTransport{setup: setup, caFile: s.o.CAFile}
}

// scope is the cause of a failure.
type scope int

const (
	ofMailbox   scope = iota // no message can be sent, so nobody's state changes
	ofRecipient              // the address was refused
	unclear                  // the recipient, the content or the mailbox; see [streak]
	withdrawn                // the node gave up the attempt
)

// failure is a failed attempt to send a message.
type failure struct {
	scope scope
	// problem explains a failure of the mailbox. It is logged, so it must not name the recipient.
	problem *problem.Problem
	// reply explains any other failure. It is stored only in the outbox.
	reply     string
	temporary bool
	// atAddress is set if the server refused the address, before it saw the content.
	atAddress bool
	// mailboxWorks is set if a probe succeeded right after such a refusal.
	mailboxWorks bool
	// mayHaveArrived is set if the content was sent, and the server did not say that it refused it.
	mayHaveArrived bool
}

func mailboxFailure(reason, message, hint string) *failure {
	return &failure{problem: &problem.Problem{Class: problem.ClassUnreachable, Reason: reason, Message: message, Hint: hint}}
}

// maxReply is how many characters of a server's reply are kept.
const maxReply = 300

// redact removes the secrets that a server may have echoed, and bounds the text.
func (f *failure) redact(password string, l *Letter) {
	secrets := []string{password}
	for _, b := range l.Blocks {
		secrets = append(secrets, b.URL, b.Code, strings.ReplaceAll(b.Code, "-", ""))
	}
	text := &f.reply
	if f.problem != nil {
		text = &f.problem.Message
	}
	for _, secret := range secrets {
		if secret != "" {
			*text = strings.ReplaceAll(*text, secret, "[private]")
		}
	}
	*text = truncate(oneLine(*text), maxReply)
}

// oneLine collapses white space and control characters into single spaces.
func oneLine(text string) string {
	return strings.Join(strings.FieldsFunc(strings.ToValidUTF8(text, "?"), func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }), " ")
}
