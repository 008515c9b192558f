package mail

import (
	"net"
	"net/textproto"
	"strconv"
	"strings"
	"testing"
)

func TestClassify(t *testing.T) {
	t.Parallel()
	for reply, want := range map[string]string{
		// Google
		"550 5.4.5 Daily user sending limit exceeded.\n5.4.5 a1si2 - gsmtp":          "mail-limit",
		"421 4.7.0 Try again later, closing connection.":                             "mail-limit",
		"450 4.2.1 Peak SMTP relay limit exceeded for customer.":                     "mail-limit",
		"452 4.5.3 Your message has too many recipients.":                            "mail-limit",
		"450 4.2.1 The user you are trying to contact is receiving mail too quickly": "recipient",
		"452 4.2.2 The email account that you tried to reach is over quota.":         "recipient",
		"550 5.7.1 This message violates example.com email policy.":                  "unclear",
		// Microsoft
		"554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException":     "mail-limit",
		"554 5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceededException": "mail-limit",
		"432 4.3.2 Concurrent connections limit exceeded.":                             "mail-limit",
		"535 5.7.139 Authentication unsuccessful":                                      "mail-login",
		"550 5.7.30 Basic authentication is not supported for Client Submission.":      "mail-login",
		"550 5.7.60 SMTP; Client does not have permissions to send as this sender":     "mail-sender",
		"550 5.1.8 Access denied, bad outbound sender":                                 "mail-sender",
		"550 5.1.10 RESOLVER.ADR.RecipientNotFound":                                    "recipient",
		// Postfix
		"450 4.7.1 Error: too much mail from 192.0.2.1":                            "mail-limit",
		"504 5.5.2 <LAPTOP>: Helo command rejected: need fully-qualified hostname": "mail-sender",
		"554 5.7.1 <ada@example.org>: Relay access denied":                         "mail-sender",
		"553 5.7.1 <a@example.org>: Sender address rejected: not owned by user b":  "mail-sender",
		"550 5.1.1 <ada@example.org>: Recipient address rejected: User unknown":    "recipient",
		"450 4.1.2 <a@example.org>: Recipient address rejected: Domain not found":  "recipient",
		"554 5.7.1 <ratelimit@example.org>: Recipient address rejected":            "unclear",
		// GMX and IONOS
		"550 Requested action not taken: mailbox unavailable\ninvalid DNS MX or A/AAAA resource record": "recipient",
		// Exim
		"421 too many messages in this connection": "mail-limit",
		"550 relay not permitted":                  "mail-sender",
		"550 Sender verify failed":                 "mail-sender",
		"550 Unrouteable address":                  "recipient",
		"550 Administrative prohibition":           "unclear",
	} {
		code, _ := strconv.Atoi(reply[:3])
		f := classify(&textproto.Error{Code: code, Msg: reply[4:]}, nil)
		got := map[scope]string{ofRecipient: "recipient", unclear: "unclear"}[f.scope]
		if f.scope == ofMailbox {
			got = f.problem.Reason
			if strings.Contains(f.problem.Message, "@") {
				t.Errorf("%q would be logged", f.problem.Message)
			}
		}
		if got != want {
			t.Errorf("%q is classified as %s, want %s", reply, got, want)
		}
	}
}

func TestEHLOName(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ host, ip, want string }{
		{"vote.example.org", "192.0.2.1", "vote.example.org"},
		{"OFFICE-LAPTOP", "192.0.2.1", "[192.0.2.1]"},
		{"Adas-MacBook.local", "192.0.2.1", "[192.0.2.1]"},
		{"my_pc.example.org", "2001:db8::1", "[IPv6:2001:db8::1]"},
	} {
		if got := ehloName(c.host, net.ParseIP(c.ip)); got != c.want {
			t.Errorf("%s greets as %s, want %s", c.host, got, c.want)
		}
	}
}

func TestEchoedSecretsAreRedacted(t *testing.T) {
	t.Parallel()
	letter := &Letter{Blocks: []Block{{URL: "https://vote.example.org/#link", Code: "AAAAA-BBBBB"}}}
	const reply = "554 hunter2 https://vote.example.org/#link AAAAA-BBBBB AAAAABBBBB"
	const want = "554 [private] [private] [private] [private]"
	stored, logged := &failure{reply: reply}, mailboxFailure("mail-refused", reply, "")

	stored.redact("hunter2", letter)
	logged.redact("hunter2", letter)

	if stored.reply != want || logged.problem.Message != want {
		t.Errorf("got %q and %q, want %q", stored.reply, logged.problem.Message, want)
	}
}
