package election

import (
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
)

// Sealed configures the trustees of a secret ballot. Votes are encrypted, and only their sum is
// ever decrypted. The cryptography is in package sealed.
type Sealed struct {
	Trustees  []ledger.Origin // generate the key and decrypt the tally; numbered from 1 in this order
	Threshold int             // number of trustees needed to decrypt
}

var errCardsOnly = errors.New("in a sealed ballot people vote by card only: set voters to card, with no desks and no original clients")

// validateSealed checks the restrictions on a sealed ballot (rule S1).
func (d *Definition) validateSealed() error {
	switch {
	case d.Voters != ByCard || len(d.Desks) > 0 || d.Original:
		return errCardsOnly
	case d.Overwrite < 0 || d.Overwrite > MaxSealedOverwrite:
		return fmt.Errorf("overwrite is %d; in a sealed ballot it is 0 to %d", d.Overwrite, MaxSealedOverwrite)
	}
	if err := d.Sealed.validate(); err != nil {
		return err
	}
	return sealed.CheckQuestions(d.Title, d.sealedQuestions())
}

func (s *Sealed) validate() error {
	for i, t := range s.Trustees {
		if slices.Contains(s.Trustees[:i], t) {
			return fmt.Errorf("trustee %s is listed twice", t)
		}
	}
	return (&sealed.Ceremony{Trustees: len(s.Trustees), Threshold: s.Threshold}).Validate()
}

// within reports whether s has no trustee that other lacks, and at least its threshold.
func (s *Sealed) within(other *Sealed) bool {
	isNew := func(trustee ledger.Origin) bool { return !slices.Contains(other.Trustees, trustee) }
	return s.Threshold >= other.Threshold && !slices.ContainsFunc(s.Trustees, isNew)
}

// SoleTrustee reports whether the ballot is secret and one trustee holds the whole key.
func (d *Definition) SoleTrustee() bool { return d.Sealed != nil && len(d.Sealed.Trustees) == 1 }

// sealedQuestions converts the questions to the form used for encryption (rule S4).
func (d *Definition) sealedQuestions() []sealed.Question {
	all := make([]sealed.Question, len(d.Questions))
	for i := range d.Questions {
		q := &d.Questions[i]
		all[i] = sealed.Question{Text: q.Text, Min: q.Min, Max: q.Max}
		for _, o := range q.Options {
			all[i].Options = append(all[i].Options, o.Label)
		}
	}
	return all
}

// Plain converts choices to the plaintext for [sealed.Election.Encrypt]: one boolean per option of
// each question. It fails if the choices do not match the questions.
func (d *Definition) Plain(c Choices) ([][]bool, error) {
	all := make([][]bool, len(d.Questions))
	for i := range d.Questions {
		q := &d.Questions[i]
		for _, o := range q.Options {
			all[i] = append(all[i], slices.Contains(c[q.ID], o.ID))
		}
	}
	return all, d.fit(c)
}

// Ceremony returns the parameters for a sealed ballot's distributed key generation (DKG).
func (d *Definition) Ceremony(network ledger.Hash) *ceremony.Ballot {
	return &ceremony.Ballot{Title: d.Title, Questions: d.sealedQuestions(),
		Ceremony: sealed.Ceremony{Network: network, Ballot: d.ID, Trustees: len(d.Sealed.Trustees), Threshold: d.Sealed.Threshold}}
}

// Election parses the election parameters that a sealed ballot's votes are encrypted with, and
// checks that they belong to this ballot. It does not check the key, which only the trustees'
// confirmations can establish.
func (d *Definition) Election(network ledger.Hash, document []byte) (*sealed.Election, error) {
	e, err := sealed.ParseElection(document)
	if err != nil {
		return nil, err
	}
	own, err := sealed.NewElection(network, d.ID, d.Title, d.sealedQuestions(), e.Key)
	if err == nil && own.Hash() != e.Hash() {
		err = errors.New("its network, ballot, title or questions do not match")
	}
	return own, err
}

// Trustee returns a trustee's 1-based number, or 0 if o is not a trustee.
func (d *Definition) Trustee(o ledger.Origin) int {
	if d.Sealed == nil {
		return 0
	}
	return slices.Index(d.Sealed.Trustees, o) + 1
}

// trustee is like [Definition.Trustee], but also returns 0 if the genesis document does not name o.
func (d *Definition) trustee(rules *ledger.Rules, o ledger.Origin) int {
	if !rules.Names(o) {
		return 0
	}
	return d.Trustee(o)
}

func (s *Sealed) payload() *record.Dict {
	trustees := record.List{}
	for _, t := range s.Trustees {
		trustees = append(trustees, record.Text(t.String()))
	}
	p := payload{new(record.Dict)}
	p.dict.Set(record.Text(fieldTrustees), trustees)
	return p.number(fieldThreshold, int64(s.Threshold)).dict
}

// sealed decodes the trustees and threshold of a sealed ballot.
func (f *fields) sealed() *Sealed {
	v, _ := f.Dict.Get(record.Text(fieldSealed))
	dict, ok := v.(*record.Dict)
	if !ok {
		f.Bad("the ballot is sealed, but sealed is not a dict with trustees and threshold")
		return nil
	}
	in := newFields(dict)
	s := in.trustees()
	if in.Why != "" {
		f.Bad("sealed: %s", in.Why)
	}
	return s
}

// trustees decodes a list of trustees and their threshold.
func (f *fields) trustees() *Sealed {
	s := new(Sealed)
	for _, v := range f.List(fieldTrustees, sealed.MaxTrustees) {
		one := newFields(new(record.Dict).Set(record.Text(fieldTrustees), v))
		if s.Trustees = append(s.Trustees, one.Origin(fieldTrustees)); one.Why != "" {
			f.Bad("%s", one.Why)
		}
	}
	s.Threshold = int(f.Number(fieldThreshold, 1, sealed.MaxTrustees, nil))
	return s
}

// sealedVote returns the encrypted choices, which are bytes instead of a dict, or nil if there are
// none.
func (f *fields) sealedVote() []byte {
	v, _ := f.Dict.Get(record.Text(fieldChoices))
	b, _ := v.(record.Bytes)
	return b
}

// openKey decodes the key reference in an opening, or returns nil. An invalid one does not make the
// record malformed, because the openings of other ballots may use these field names freely.
func (f *fields) openKey() *OpenKey {
	if !f.Has(fieldReady) {
		return nil
	}
	in, k := newFields(f.Dict), new(OpenKey)
	for _, v := range in.List(fieldReady, sealed.MaxTrustees) {
		text, _ := v.(record.Text)
		id, err := record.ParseContentID(string(text))
		if err != nil {
			return nil
		}
		k.Ready = append(k.Ready, id)
	}
	if k.Election = in.Hash(fieldElection); in.Why != "" {
		return nil
	}
	return k
}
