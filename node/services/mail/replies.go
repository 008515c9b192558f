package mail

import (
	"errors"
	"fmt"
	"net/textproto"
	"regexp"
)

// MicrosoftAdvice says how to send email if Microsoft refuses the password.
const MicrosoftAdvice = "Microsoft 365 turns off sending with a password by default from the end of December 2026. " +
	"If your organisation's account is older, its administrator can allow Authenticated SMTP with Basic authentication again. " +
	"Otherwise, and for Outlook.com, use another provider's mailbox or an SMTP relay service"

// A cause is a reason why the mailbox cannot send.
type cause struct{ reason, message, hint string }

var (
	causeMicrosoft = &cause{"mail-login", "the mail server refused the login", "check the password. " + MicrosoftAdvice}
	causeLogin     = &cause{"mail-login", "the mail server refused the login",
		"check the user name and the password; most providers need an app password instead of your usual one"}
	causeLimit = &cause{"mail-limit", "the mail server takes no more messages for now",
		"check the mailbox's sending limit, and that it is not full; sending continues by itself"}
	causeSender = &cause{"mail-sender", "the mail server refuses to send from this mailbox",
		"check the login, that the sender's address belongs to it, and that the provider has not blocked it"}
	causeRepeated = &cause{"mail-policy", "the mail server gave the same refusal for several recipients",
		"ask the provider about limits and spam rules, or send a test message; sending continues by itself"}
)

// enhanced returns a pattern for replies with one of some enhanced status codes (RFC 3463), which are
// given without their class.
func enhanced(codes string) string { return `^\d+ [45]\.(` + codes + `)\b` }

// replyRules say whom a reply blames. The first match decides, and no cause means the recipient. Words
// matter too: Exim sends no enhanced codes, and Postfix has 5.7.1 for every policy.
var replyRules = []struct {
	pattern *regexp.Regexp
	cause   *cause
}{
	{regexp.MustCompile(`\b5\.7\.139\b|(?i)basic authentication is`), causeMicrosoft},
	// Microsoft and Google report these limits of the sender with codes meant for the recipient.
	{regexp.MustCompile(`(?i)^(421|432) |STOREDRV\.Submission.*Quota|relay limit|too many login`), causeLimit},
	{regexp.MustCompile(`^53[45] |` + enhanced(`7\.[89]`)), causeLogin},
	{regexp.MustCompile(`(?i)send(ing|er) (limit|quota|rate)|` + enhanced(`4\.5|5\.3|1\.90|7\.23[23]`)), causeLimit},
	{regexp.MustCompile(`(?i)(sender address|helo command|client host) rejected|sender verify|SendAsDenied`), causeSender},
	{regexp.MustCompile(enhanced(`1\.([1-46]|10)|2\.[12]`)), nil},
	{regexp.MustCompile(`(?i)rate.?limit|too m(any|uch) (messages|e?mail|recipients)|(hourly|daily) .*(limit|quota)|per (hour|day)`), causeLimit},
	{regexp.MustCompile(`(?i)^(454|530) |relay.* (denied|not permitted)|` + enhanced(`1\.[78]|7\.(2[567]|57|60|70[58])`)), causeSender},
	{regexp.MustCompile(`(?i)unroute?able|(unknown|no such|invalid) ?(user|recipient|mailbox)|user unknown|gr[ae]ylist`), nil},
	{regexp.MustCompile(`(?i)invalid DNS MX|no MX|null MX|domain (not found|does not exist)|(unknown|no such) domain`), nil},
}

var anyAddress = regexp.MustCompile(`[^\s<>]+@[^\s<>]+`)

// anonymous removes the email addresses from a reply.
func anonymous(reply string) string { return anyAddress.ReplaceAllString(reply, "[address]") }

func (c *cause) failure(reply string) *failure {
	return mailboxFailure(c.reason, c.message+": "+anonymous(reply), c.hint)
}

// classify explains an error in an SMTP session. Before a recipient is named, the caller passes the
// cause of the replies that no rule blames on the mailbox.
func classify(err error, otherwise *cause) *failure {
	refusal, ok := errors.AsType[*textproto.Error](err)
	if !ok {
		return mailboxFailure("mail-unreachable", "the connection to the mail server was lost",
			"check this computer's internet connection; sending continues by itself")
	}

	f := &failure{scope: unclear, reply: fmt.Sprintf("%d %s", refusal.Code, oneLine(refusal.Msg)), temporary: refusal.Code < 500}
	text := anonymous(f.reply)
	for _, rule := range replyRules {
		if !rule.pattern.MatchString(text) {
			continue
		}
		if rule.cause != nil {
			return rule.cause.failure(f.reply)
		}
		f.scope = ofRecipient
		break
	}
	if otherwise != nil {
		return otherwise.failure(f.reply)
	}
	return f
}
