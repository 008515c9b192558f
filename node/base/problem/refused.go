package problem

import (
	"fmt"
)

// Refuse returns a [*RefusedError] with a formatted detail.
func Refuse(class Class, reason, hint, format string, args ...any) *RefusedError {
	return &RefusedError{Class: class, Reason: reason, Detail: fmt.Sprintf(format, args...), Hint: hint}
}

// RefusedError rejects a request before anything is written, because the count would reject it
// later or the mistake would go unnoticed until too late.
type RefusedError struct {
	Class  Class  `json:"class"`
	Reason string `json:"reason"`
	Detail string `json:"detail"`
	Hint   string `json:"hint,omitempty"`
	ToDo   *ToDo  `json:"to_do,omitempty"`
}

func (e *RefusedError) Error() string { return e.Detail }

// Explain implements [Explained].
func (e *RefusedError) Explain() *Problem {
	return &Problem{Class: e.Class, Reason: e.Reason, Hint: e.Hint, ToDo: e.ToDo}
}
