package book

import (
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// payload builds a dict, omitting empty values.
type payload struct{ dict *record.Dict }

func newPayload() payload { return payload{new(record.Dict)} }

func (p payload) set(key string, v record.Value) payload {
	p.dict.Set(record.Text(key), v)
	return p
}

func (p payload) text(key, value string) payload {
	if value != "" {
		p.set(key, record.Text(value))
	}
	return p
}

func (p payload) number(key string, n int64) payload { return p.set(key, record.NewInt(n)) }

func (p payload) flag(key string, yes bool) payload {
	if yes {
		p.number(key, 1)
	}
	return p
}

func (p payload) id(key string, id *record.ContentID) payload {
	if id != nil {
		p.text(key, id.String())
	}
	return p
}

func (p payload) list(key string, list record.List) payload {
	if len(list) > 0 {
		p.set(key, list)
	}
	return p
}

func (p payload) part(key string, part payload) payload {
	if part.dict.Len() > 0 {
		p.set(key, part.dict)
	}
	return p
}

func (p payload) amounts(key string, amounts []Amount) payload {
	part := newPayload()
	for _, a := range amounts {
		part.number(string(a.Asset), a.Units)
	}
	return p.part(key, part)
}

func texts[T any](all []T, text func(T) string) (list record.List) {
	for _, one := range all {
		list = append(list, record.Text(text(one)))
	}
	return list
}

// fieldsOf returns the action and fields for an event body.
func fieldsOf(body any) (a Action, p payload) {
	p = newPayload()
	switch b := body.(type) {
	case *Definition:
		if b.Approver != (ledger.Origin{}) {
			p.text(fieldApprover, b.Approver.String())
		}
		return ActionCreate, p.text(fieldWriter, b.Writer.String()).text(fieldTitle, b.Title).number(fieldRules, int64(b.RulesOf())).
			list(fieldTrustees, texts(b.Trustees, ledger.Origin.String)).amounts(fieldAbove, b.Above).
			id(fieldProposal, b.Continues).list(fieldApprovals, texts(b.Approvals, record.ContentID.String)).id(fieldRenews, b.Renews)
	case *Account:
		except := newPayload()
		for fund, l := range inOrder(b.Except) {
			except.set(fund.String(), l.payload().dict)
		}
		return ActionAccount, p.text(fieldLabel, b.Label).text(fieldClass, string(b.Class)).text(fieldAsset, string(b.Asset)).
			text(fieldIncome, string(b.Income)).part(fieldLimit, b.Limit.payload()).part(fieldExcept, except)
	case *Fund:
		p.text(fieldLabel, b.Label).text(fieldPurpose, b.Purpose).flag(fieldRestricted, b.Restricted).part(fieldTerms, b.Terms.payload())
		if b.Payout != 0 {
			p.number(fieldPayout, int64(b.Payout))
		}
		return ActionFund, p
	case *Rename:
		return ActionRename, p.id(fieldOf, &b.Of).text(fieldLabel, b.Label).text(fieldIncome, string(b.Income))
	case *Retire:
		return ActionRetire, p.id(fieldOf, &b.Of)
	case *Transaction:
		return ActionPost, b.payload()
	case *Promise:
		p.id(fieldFund, &b.Fund).number(fieldAmount, b.Units).text(fieldDue, b.Due.String())
		if b.Account != nil {
			return ActionCommit, p.id(fieldAccount, b.Account)
		}
		return ActionPledge, p.text(fieldAsset, string(b.Asset)).text(fieldDonor, b.Donor).list(fieldCommits, texts(b.Commits, ledger.Hash.String))
	case *Release:
		return ActionRelease, p.id(fieldPromise, &b.Promise)
	case *Proposal:
		if c := b.Continues; c != nil {
			return ActionPropose, p.part(fieldContinues, newPayload().number(fieldSeq, int64(c.Seq)).text(fieldHash, c.Hash.String()))
		}
		return ActionPropose, p.text(fieldType, string(b.Type)).moves(b.Moves).id(fieldTarget, b.Target).
			text(fieldCategory, b.Category).text(fieldPurpose, b.Purpose).text(fieldRecipient, b.Recipient).list(fieldCommits, texts(b.Commits, ledger.Hash.String)).
			id(fieldSettles, b.Settles).id(fieldReplaces, b.Replaces).citation(b.Motion).adjustment(b.Adjusts).
			text(fieldDate, b.Date.String()).amendment(b.Amends)
	case *Approval:
		return ActionApprove, p.id(fieldProposal, &b.Proposal)
	case *Rejection:
		return ActionReject, p.id(fieldProposal, &b.Proposal).text(fieldReason, b.Reason)
	case *Assertion:
		return ActionAssert, p.id(fieldAccount, &b.Account).text(fieldDate, b.Date.String()).number(fieldAmount, b.Units)
	case *Close:
		return ActionClose, p.text(fieldDate, b.Date.String()).flag(fieldSeals, b.Seals)
	}
	panic(fmt.Sprintf("%T is not an event body", body))
}

func (l Limit) payload() payload {
	p := newPayload().flag(fieldRefuse, l.Refuse)
	if l.Least != 0 {
		p.number(fieldLeast, l.Least)
	}
	return p
}

func (t *Terms) payload() payload {
	same := func(text string) string { return text }
	p := newPayload().list(fieldCategories, texts(t.Categories, same)).list(fieldPurposes, texts(t.Purposes, same)).amounts(fieldBudget, t.Budget)
	if t.Administration != "" {
		p.text(fieldAdministration, t.Administration).list(fieldCap, record.List{record.NewInt(t.Cap[0]), record.NewInt(t.Cap[1])})
	}
	return p
}

func (p payload) moves(moves []Move) payload {
	var list record.List
	for i := range moves {
		m := &moves[i]
		list = append(list, newPayload().id(fieldFrom, &m.From).id(fieldTo, &m.To).id(fieldFund, &m.Fund).number(fieldAmount, m.Units).dict)
	}
	return p.list(fieldMoves, list)
}

func (t *Transaction) payload() payload {
	p := newPayload().text(fieldRef, t.Ref).text(fieldDate, t.Date.String()).text(fieldType, string(t.Type)).moves(t.Moves).
		id(fieldTarget, t.Target).id(fieldPromise, t.Promise).id(fieldProposal, t.Proposal).id(fieldApproval, t.Approval).id(fieldPays, t.Pays).
		text(fieldCategory, t.Category).text(fieldPurpose, t.Purpose).text(fieldDonor, t.Donor).text(fieldRecipient, t.Recipient).text(fieldRate, t.Rate).
		list(fieldCommits, texts(t.Commits, ledger.Hash.String)).id(fieldSettles, t.Settles).
		id(fieldReplaces, t.Replaces).text(fieldHappened, t.Happened.String()).citation(t.Motion).adjustment(t.Adjusts).
		id(fieldAdopts, t.Adopts)
	if t.Source != nil {
		p.part(fieldSource, newPayload().text(fieldOrigin, t.Source.Origin.String()).number(fieldSeq, int64(t.Source.Seq)).text(fieldHash, t.Source.Hash.String()))
	}
	return p
}

// KindOf returns the record kind for an event body.
func KindOf(body any) string {
	if _, ok := body.(*Rejection); ok {
		return KindRejection
	}
	if isNote(body) {
		return KindNote
	}
	return Kind
}

// Payload encodes an event body as a record payload for the given book, which is ignored for a
// [Definition]. It returns an error if the record would be malformed.
func Payload(book record.ContentID, of any) (*record.Dict, error) {
	action, p := noteFields(of)
	if action == "" {
		action, p = fieldsOf(of)
	}
	whole := newPayload().text(fieldAction, string(action))
	if action != ActionCreate {
		whole.id(fieldBook, &book)
	}
	for k, v := range p.dict.All() {
		whole.dict.Set(k, v)
	}
	f := newFields(whole.dict)
	switch body := of.(type) {
	case *Rejection:
		f.rejection()
	case *Proposal:
		if f.body(action); body.Continues == nil {
			f.describe(new(Proposal))
		}
	default:
		if isNote(of) {
			f.note(action)
		} else {
			f.body(action)
		}
	}
	if f.Why != "" {
		return nil, fmt.Errorf("this cannot be written: %s", f.Why)
	}
	return whole.dict, nil
}
