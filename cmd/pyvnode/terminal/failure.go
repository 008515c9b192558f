package terminal

import (
	"fmt"

	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Exit codes. They are a stable interface; [ExitCodes] describes them.
const (
	ExitOK          = 0
	ExitFailure     = 1
	ExitUsage       = 2
	ExitNotFound    = 3
	ExitBad         = 4 // invalid data
	ExitDisagree    = 5 // nodes disagree
	ExitUnreachable = 6
	ExitDenied      = 7
	ExitPending     = 8 // stored, but not confirmed in time
	ExitUnread      = 9 // a bank statement, or a row of it, was not read
)

var exitMeanings = [...]string{
	ExitOK:          "success. Duplicates in a file are not an error",
	ExitFailure:     "failure: a single duplicate, a header conflict, a disk error, interrupted",
	ExitUsage:       "wrong use: unknown command or flag, bad value, bad configuration",
	ExitNotFound:    "not found: a record, a log, a file, a ledger, a ledger entry to audit or to compare",
	ExitBad:         "invalid data: a bad record, a damaged or empty file, a damaged ledger, another network, an audit that found damage or a fork",
	ExitDisagree:    "nodes disagree: two ledgers differ, another node runs or signs with this node's key, or an origin's log is frozen",
	ExitUnreachable: "unreachable: no node runs on the data directory, a peer does not answer, or a check could not be completed",
	ExitDenied:      "denied: directory locked, key missing or readable by others, not a party, private kind, no node to write through",
	ExitPending:     "pending: the record is stored, but the cosigners did not vouch for it in time (`put --wait`)",
	ExitUnread:      "not read: a bank statement, or one of its rows, cannot be read (`book import`)",
}

// ExitCodes returns a description of each exit code, indexed by code.
func ExitCodes() []string { return exitMeanings[:] }

// NeedPerson returns the exit codes after which a node must not be restarted automatically: it
// would fail again, or compete with another node that has its key. ExitDenied is not among them,
// because a command that locks the data directory eventually exits.
func NeedPerson() []int { return []int{ExitUsage, ExitNotFound, ExitBad, ExitDisagree} }

// Failure is an error as shown to the user.
type Failure struct {
	Code    int    `json:"code"`
	Reason  string `json:"reason"`
	Message string `json:"message"`
	Hint    string `json:"hint,omitempty"`
}

func (f *Failure) Error() string { return f.Message }

// exitCodes maps each problem class to its exit code.
var exitCodes = map[problem.Class]int{
	problem.ClassFailure:     ExitFailure,
	problem.ClassUsage:       ExitUsage,
	problem.ClassNotFound:    ExitNotFound,
	problem.ClassBad:         ExitBad,
	problem.ClassDisagree:    ExitDisagree,
	problem.ClassUnreachable: ExitUnreachable,
	problem.ClassDenied:      ExitDenied,
	problem.ClassPending:     ExitPending,
	problem.ClassUnread:      ExitUnread,
}

// FailureOf converts a problem to a Failure.
func FailureOf(p *problem.Problem) *Failure {
	return &Failure{Code: exitCodes[p.Class], Reason: p.Reason, Message: p.Message, Hint: p.Hint}
}

// Setter builds the Failure for the error being explained.
type Setter func(code int, reason, hint string) *Failure

// UsageError returns an error for invalid command-line usage. The hint may be empty.
func UsageError(message, hint string) error {
	return &Failure{Code: ExitUsage, Reason: "usage", Message: message, Hint: hint}
}

// FileExists returns the error for an output file that already exists.
func FileExists(path string) error {
	return &Failure{Code: ExitFailure, Reason: "file-exists", Message: path + " already exists, and was left unchanged",
		Hint: "name another file, or replace this one with --force"}
}

// SummaryText summarises the outcomes of a batch of records.
func SummaryText(s records.Summary) string {
	text := fmt.Sprintf("%d stored, %s", s.Stored, problem.Plural(s.Duplicates, "duplicate", "duplicates"))
	for _, part := range []struct {
		n         int
		one, many string
	}{{s.Conflicts, "header conflict", "header conflicts"}, {s.Refused, "refused", "refused"}, {s.Failed, "failed", "failed"}} {
		if part.n > 0 {
			text += ", " + problem.Plural(part.n, part.one, part.many)
		}
	}
	return text
}
