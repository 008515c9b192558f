package problem

import "strings"

// Option names an extra input that the user must supply when it cannot be inferred, such as the
// meaning of a file's columns. It is a flag on the command line and a field on a page.
type Option string

// Options formats an option with its values for use inside a sentence. Each front end supplies its
// own.
type Options func(o Option, values ...string) string

// Say formats an option with its values. If say is nil, it uses the bare option name.
func (say Options) Say(o Option, values ...string) string {
	if say == nil {
		return string(o) + " " + strings.Join(values, ", ")
	}
	return say(o, values...)
}
