package bank

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
)

// Question is the error for a file that has several readings. Nothing is booked until the user
// picks one of the choices.
type Question struct {
	Text    string
	Choices []Choice

	hint string // the choices as the caller's options
}

// Choice is one answer to a [Question].
type Choice struct {
	Label  string
	Answer Mapping // to be merged with [Mapping.With]
}

func (q *Question) Error() string { return q.Text }

// Unwrap returns the question as a [*sheet.FileError] whose hint lists the choices.
func (q *Question) Unwrap() error { return sheet.Unreadable(q.Text, q.hint) }

// maxChoices bounds a question's length. The options accept other answers too.
const maxChoices = 12

func (r *parser) ask(text string, choices ...Choice) error {
	q := &Question{Text: text, Choices: choices[:min(len(choices), maxChoices)]}
	hints := make([]string, len(q.Choices))
	for i := range q.Choices {
		hints[i] = "if " + q.Choices[i].Label + ": " + r.spell(&q.Choices[i].Answer)
	}
	if more := len(choices) - len(q.Choices); more > 0 {
		hints = append(hints, fmt.Sprintf("%d more are not listed", more))
	}
	q.hint = strings.Join(hints, " ; ") // the space keeps the semicolon out of a pasted option
	return q
}

// spell formats an answer as the caller's options.
func (r *parser) spell(answer *Mapping) string {
	var all []string
	say := func(o problem.Option, values ...string) {
		if len(values) > 0 && values[0] != "" {
			all = append(all, r.Say(o, values...))
		}
	}
	say(SayColumns, pairs(answer.Columns)...)
	say(SayMarked, pairs(answer.Marks)...)
	say(SayType, pairs(answer.Types)...)
	say(SayOut, answer.Out)
	say(SayDates, string(answer.Dates))
	say(SayDecimal, answer.Decimal)
	say(SayNumber, answer.Number)
	say(SaySheet, answer.Sheet)
	say(SayEncoding, answer.Encoding)
	return strings.Join(all, " ")
}

// pairs formats a map as sorted NAME=VALUE pairs.
func pairs[V ~string](m map[string]V) (all []string) {
	for _, name := range slices.Sorted(maps.Keys(m)) {
		all = append(all, name+"="+string(m[name]))
	}
	return all
}

// mapped returns the answer that gives a column a meaning.
func (r *parser) mapped(column int, c Column) Mapping {
	return Mapping{Columns: map[string]Column{r.name(column): c}}
}

// columnChoice offers a column by its value in an example row.
func (r *parser) columnChoice(example *row, column int, c Column) Choice {
	return Choice{fmt.Sprintf("%s (column %q)", shorten(r.value(example, column)), r.name(column)), r.mapped(column, c)}
}

// quoted formats headings or types as a list.
func quoted(names []string) string {
	all := make([]string, len(names))
	for i, name := range names {
		all[i] = fmt.Sprintf("%.60q", name)
	}
	return strings.Join(all, ", ")
}
