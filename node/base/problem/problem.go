package problem

import (
	"fmt"
	"strings"
)

// Class is the category of a problem, which determines the exit code and HTTP status. The reason
// alone is not enough: an entry signed by a non-member is bad data, whereas a write by a non-member
// is denied.
type Class int

// The classes.
const (
	ClassFailure     Class = iota // the operation failed
	ClassUsage                    // the request is invalid
	ClassNotFound                 // the requested item does not exist
	ClassBad                      // data is corrupt or fails verification
	ClassDisagree                 // nodes disagree
	ClassUnreachable              // a node does not respond
	ClassDenied                   // permission is denied
	ClassPending                  // stored, but not confirmed in time
	ClassUnread                   // a file, or a row of it, was not read
)

// Problem is an error in the form presented to users and API clients.
type Problem struct {
	Class   Class  `json:"-"`
	Reason  string `json:"reason"`         // machine-readable code
	Message string `json:"message"`        // human-readable description
	Hint    string `json:"hint,omitempty"` // suggested remedy
	ToDo    *ToDo  `json:"-"`              // the hint as a task; see [Problem.With]
}

func (p *Problem) Error() string { return p.Message }

// Explained is an error that provides its own class, reason and hint.
type Explained interface {
	error
	// Explain returns the problem, without its message.
	Explain() *Problem
}

// Empty returns the problem for an input with nothing to check or import, which must not be
// reported as success. Callers use ClassBad for a file, which should have had content.
func Empty(class Class, where, what string) *Problem {
	return &Problem{Class: class, Reason: "empty", Message: fmt.Sprintf("%s: %s", where, what), Hint: "check that it is the right one, and complete"}
}

// Because returns a problem without a message.
func Because(class Class, reason, hint string) *Problem {
	return &Problem{Class: class, Reason: reason, Hint: hint}
}

// MessageOf returns an error's message on one line, flattening the result of errors.Join.
func MessageOf(err error) string {
	joined, ok := err.(interface{ Unwrap() []error })
	if !ok || !strings.Contains(err.Error(), "\n") {
		return err.Error()
	}
	var parts, lines []string
	for _, e := range joined.Unwrap() {
		parts, lines = append(parts, MessageOf(e)), append(lines, e.Error())
	}
	if strings.Join(lines, "\n") != err.Error() {
		return err.Error()
	}
	return strings.Join(parts, "; ")
}
