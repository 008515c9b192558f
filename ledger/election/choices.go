package election

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"pyvnode/ledger/record"
)

// Choices maps question IDs to the IDs of the chosen options. In canonical form, each question's
// options are sorted bytewise and have no duplicates.
type Choices map[string][]string

// Canonical returns the choices in canonical form.
func (c Choices) Canonical() Choices {
	out := make(Choices, len(c))
	for question, options := range c {
		out[question] = slices.Compact(slices.Sorted(slices.Values(options)))
	}
	return out
}

// inOrder returns the choices with each question's options sorted bytewise. It does not modify c,
// which several records may share.
func (c Choices) inOrder() Choices {
	for question, options := range c {
		if !slices.IsSorted(options) {
			c = maps.Clone(c)
			c[question] = slices.Sorted(slices.Values(options))
		}
	}
	return c
}

// questions returns the question IDs, sorted bytewise.
func (c Choices) questions() []string {
	all := make([]string, 0, len(c))
	for question := range c {
		all = append(all, question)
	}
	slices.Sort(all)
	return all
}

// dict returns the choices as a record dict, with the questions sorted bytewise.
func (c Choices) dict() *record.Dict {
	d := new(record.Dict)
	for _, question := range c.questions() {
		options := make(record.List, 0, len(c[question]))
		for _, option := range c[question] {
			options = append(options, record.Text(option))
		}
		d.Set(record.Text(question), options)
	}
	return d
}

// Validate checks that the choices are in canonical form and within the limits that apply to all
// ballots.
func (c Choices) Validate() error {
	if len(c) > MaxQuestions {
		return fmt.Errorf("there are choices for %d questions; a ballot has at most %d", len(c), MaxQuestions)
	}
	for _, question := range c.questions() {
		if err := validID("question", question); err != nil {
			return err
		}
		options := c[question]
		if len(options) > MaxOptions {
			return fmt.Errorf("%d options are chosen in question %q; a question has at most %d", len(options), question, MaxOptions)
		}
		for i, option := range options {
			if err := validID("option", option); err != nil {
				return err
			}
			if i > 0 && options[i-1] >= option {
				return fmt.Errorf("the options chosen in question %q must be unique and in ascending order", question)
			}
		}
	}
	return nil
}

var errSecret = errors.New("the ballot is secret: choices must be encrypted, not written in plain text")

// CheckChoices checks that choices match the ballot's questions. Choosing nothing in a question is
// a blank vote, regardless of its minimum. It always fails for a sealed ballot, where the output of
// [Definition.Plain] is encrypted instead.
func (d *Definition) CheckChoices(c Choices) error {
	if d.Sealed != nil {
		return errSecret
	}
	return d.fit(c)
}

// fit checks that choices match the ballot's questions.
func (d *Definition) fit(c Choices) error {
	for _, id := range c.questions() {
		i := slices.IndexFunc(d.Questions, func(q Question) bool { return q.ID == id })
		if i < 0 {
			return fmt.Errorf("the ballot has no question %q", record.Shorten(id))
		}
		q := &d.Questions[i]
		plain, ok := q.plain(c[id])
		if !ok {
			return fmt.Errorf("in question %q options are ranked: want %q for the first, %q for the second", id, "001.ID", "002.ID")
		}
		for i, option := range plain {
			if q.Rule != "" && slices.Contains(plain[:i], option) {
				return fmt.Errorf("in question %q option %q is ranked twice", id, record.Shorten(option))
			}
			if !slices.ContainsFunc(q.Options, func(o Option) bool { return o.ID == option }) {
				return fmt.Errorf("question %q has no option %q", id, record.Shorten(option))
			}
		}
		if n := len(c[id]); n > 0 && (n < q.Min || n > q.Max) {
			return fmt.Errorf("in question %q %s chosen, and it takes %s", id, optionsAre(n), q.Takes())
		}
	}
	return nil
}

func optionsAre(n int) string {
	if n == 1 {
		return "1 option is"
	}
	return fmt.Sprintf("%d options are", n)
}

// Takes describes how many options a non-blank vote may choose.
func (q *Question) Takes() string {
	least := max(q.Min, 1)
	if least >= q.Max {
		return fmt.Sprintf("exactly %d", q.Max)
	}
	return fmt.Sprintf("%d to %d", least, q.Max)
}

// Choose parses choices typed by a user. Each has the form [QUESTION=]OPTION[,OPTION …], using IDs
// or exact labels. The question may be omitted if there is only one. The result is in canonical
// form and valid for the ballot.
func (d *Definition) Choose(texts []string) (Choices, error) {
	c := Choices{}
	for _, text := range texts {
		q, options := d.question(text)
		if q == nil {
			return nil, fmt.Errorf("%q names no question of the ballot: want QUESTION=OPTION", record.Shorten(text))
		}
		if _, twice := c[q.ID]; twice {
			return nil, fmt.Errorf("question %q is answered twice; separate several options with commas", q.ID)
		}
		if strings.TrimSpace(options) == "" {
			continue // blank
		}
		var err error
		if c[q.ID], err = q.Choose(options); err != nil {
			return nil, err
		}
	}
	return c, d.fit(c)
}

// question returns the question that a typed choice refers to, and the text of its options.
func (d *Definition) question(text string) (*Question, string) {
	for i := range d.Questions {
		q := &d.Questions[i]
		for _, name := range []string{q.ID, q.Text} {
			if options, ok := strings.CutPrefix(text, name+"="); ok {
				return q, options
			}
		}
	}
	if len(d.Questions) == 1 {
		return &d.Questions[0], text
	}
	return nil, ""
}

// Choose parses a comma-separated list of option IDs or exact labels, and returns the IDs in
// canonical form. In a ranked question, the first option is the most preferred.
func (q *Question) Choose(text string) ([]string, error) {
	var ids []string
	for parts := strings.Split(text, ","); len(parts) > 0; {
		name, i := q.first(parts)
		switch {
		case i < 0:
			return nil, fmt.Errorf("question %q has no option %q", q.ID, record.Shorten(strings.TrimSpace(name)))
		case slices.Contains(ids, q.Options[i].ID):
			return nil, fmt.Errorf("in question %q option %q is chosen twice", q.ID, record.Shorten(strings.TrimSpace(name)))
		}
		ids = append(ids, q.Options[i].ID)
		parts = parts[1+strings.Count(name, ","):]
	}
	if q.Rule != "" {
		return Rank(ids), nil
	}
	slices.Sort(ids)
	return ids, nil
}

// first returns the first option in a list that was split at commas. Labels may contain commas, as
// in "Okoro, Ben", so the longest match wins.
func (q *Question) first(parts []string) (name string, option int) {
	for n := min(len(parts), MaxLabel); n > 0; n-- {
		name = strings.Join(parts[:n], ",")
		is := strings.TrimSpace(name)
		if option = slices.IndexFunc(q.Options, func(o Option) bool { return o.ID == is }); option < 0 {
			option = slices.IndexFunc(q.Options, func(o Option) bool { return o.Label == is })
		}
		if option >= 0 {
			break
		}
	}
	return name, option
}

// Say describes the choices in words. In a sealed ballot, nil stands for encrypted choices.
func (d *Definition) Say(c Choices) string {
	if d.Sealed != nil && c == nil {
		return "secret"
	}
	var parts []string
	for i := range d.Questions {
		q := &d.Questions[i]
		what := cmp.Or(strings.Join(q.Labels(c), ", "), "blank")
		if len(d.Questions) > 1 {
			what = q.ID + ": " + what
		}
		parts = append(parts, what)
	}
	return strings.Join(parts, "; ")
}

// Labels returns the labels of the options chosen in a question, in definition order or by rank. It
// returns nil if none is chosen.
func (q *Question) Labels(c Choices) (labels []string) {
	if ranking, ok := q.plain(c[q.ID]); ok && q.Rule != "" {
		for _, id := range ranking {
			if i := slices.Index(q.ids(), id); i >= 0 {
				labels = append(labels, q.Options[i].Label)
			}
		}
		return labels
	}
	for _, o := range q.Options {
		if slices.Contains(c[q.ID], o.ID) {
			labels = append(labels, o.Label)
		}
	}
	return labels
}

func validID(of, id string) error {
	if id == "" || len(id) > MaxID || !utf8.ValidString(id) {
		return fmt.Errorf("%s ID %q: want 1 to %d bytes of UTF-8", of, record.Shorten(id), MaxID)
	}
	return nil
}

// appendKey appends a map key that is unique to the choices.
func (c Choices) appendKey(dst []byte) []byte {
	if len(c) == 1 { // the common case
		for question, options := range c {
			return appendTexts(appendTexts(dst, question), options...)
		}
	}
	for _, question := range c.questions() {
		dst = appendTexts(appendTexts(dst, question), c[question]...)
	}
	return dst
}

// appendTexts appends an unambiguous, length-prefixed encoding of texts.
func appendTexts(dst []byte, texts ...string) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(texts)))
	for _, text := range texts {
		dst = append(binary.AppendUvarint(dst, uint64(len(text))), text...)
	}
	return dst
}

// evaluation is a set of choices resolved against a ballot's questions.
type evaluation struct {
	bad    bool
	chosen [][]uint8 // option indexes by question; empty means blank
}

// evaluate resolves choices against the ballot (rule V18). One invalid choice invalidates all of
// them.
func (d *Definition) evaluate(c Choices) evaluation {
	e := evaluation{chosen: make([][]uint8, len(d.Questions))}
	known := 0
	for i := range d.Questions {
		q := &d.Questions[i]
		options, ok := c[q.ID]
		if ok {
			known++
		}
		if len(options) > 0 && (len(options) < q.Min || len(options) > q.Max) {
			return evaluation{bad: true}
		}
		options, ranks := q.plain(options)
		if !ranks {
			return evaluation{bad: true}
		}
		for _, id := range options {
			at := slices.IndexFunc(q.Options, func(o Option) bool { return o.ID == id })
			if at < 0 || slices.Contains(e.chosen[i], uint8(at)) {
				return evaluation{bad: true}
			}
			e.chosen[i] = append(e.chosen[i], uint8(at))
		}
	}
	if known < len(c) { // some question is not on the ballot
		return evaluation{bad: true}
	}
	return e
}

// originalChoice interprets the vprim field sent by original clients (rule V18). In a ballot with
// one question, it is an option's ID, else an option's exact label, or blank.
func (d *Definition) originalChoice(prim string) (option string, blank, ok bool) {
	if prim == "" || prim == "None" {
		return "", true, true
	}
	if len(d.Questions) != 1 {
		return "", false, false
	}
	options := d.Questions[0].Options
	i := slices.IndexFunc(options, func(o Option) bool { return o.ID == prim })
	if i < 0 {
		i = slices.IndexFunc(options, func(o Option) bool { return o.Label == prim })
	}
	if i < 0 {
		return "", false, false
	}
	return options[i].ID, false, true
}
