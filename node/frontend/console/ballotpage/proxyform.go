package ballotpage

import (
	"errors"
	"slices"

	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/web"
)

// choiceSuffix turns the name of a member's field into that of the choice among their namesakes.
const choiceSuffix = "-choice"

// ProxyForm is the form that appoints a proxy. The zero value is an empty form.
type ProxyForm struct {
	*web.Form
	namesakes map[string][]registry.NamedVoter // by field
}

// TypedProxyForm returns the form that was submitted.
func TypedProxyForm(x *web.Exchange) ProxyForm {
	return ProxyForm{x.TypedForm(), map[string][]registry.NamedVoter{}}
}

// FindMember returns the voter that a field names. After a mistake, it records that in the form and
// returns nil.
func (f ProxyForm) FindMember(x *web.Exchange, r *registry.Registry, b View, field string) (*registry.NamedVoter, error) {
	if f.Value(field) == "" {
		f.Fail(field, x.Text("voter.no-name"))
		return nil, nil
	}

	found, err := r.FindVoter(x.Context(), b.ID.String(), f.Value(field), nil)
	if ambiguous, ok := errors.AsType[*registry.AmbiguousError](err); ok {
		return f.chooseNamesake(x, field, ambiguous.Voters), nil
	}
	if !errors.As(err, new(*problem.RefusedError)) {
		return found, err
	}
	if r.Vault == nil { // the name may be right
		return nil, vault.ErrLocked
	}
	f.FailWith(field, err)
	return nil, nil
}

// chooseNamesake returns the voter whom the user chose among those who fit a field, or else asks.
func (f ProxyForm) chooseNamesake(x *web.Exchange, field string, voters []registry.NamedVoter) *registry.NamedVoter {
	f.namesakes[field] = voters
	at := slices.IndexFunc(voters, func(v registry.NamedVoter) bool { return f.Has(field+choiceSuffix, v.VoterID) })
	if at < 0 {
		f.Fail(field, x.Text("voter.namesakes"))
		return nil
	}
	return &voters[at]
}

// MemberField is the data of the part "member-field".
type MemberField struct {
	web.Field
	Namesakes []registry.NamedVoter
	Choice    string // the name of their radio buttons
	Chosen    string // the voter ID of the chosen namesake
}

// MemberField is like [web.Form.Field] for a field that names a member.
func (f ProxyForm) MemberField(name string, label any, pairs ...any) (MemberField, error) {
	field, err := f.Field(name, label, append(pairs, "required", true, "autocomplete", "off")...)
	choice := name + choiceSuffix
	return MemberField{Field: field, Namesakes: f.namesakes[name], Choice: choice, Chosen: f.Value(choice)}, err
}
