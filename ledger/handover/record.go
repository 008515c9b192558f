package handover

import (
	"errors"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
)

// Kind is the kind of handover records.
const Kind = "handover"

// Action is a step of a handover.
type Action string

// The actions, in the order of the protocol.
const (
	ActionPropose  Action = "propose" // also approves
	ActionWithdraw Action = "withdraw"
	ActionApprove  Action = "approve"
	ActionSeal     Action = "seal"
	ActionSign     Action = "sign"
)

const (
	fieldAction   = "Action"
	fieldTerms    = "terms"
	fieldProposal = "proposal"
	fieldDigest   = "digest"
	fieldFrontier = "frontier"
	fieldSig      = "sig"
)

// Record is the payload of a handover record. Any user may store this kind, so a record counts only
// if Sig is its origin's.
type Record struct {
	Action   Action
	Proposal ledger.Hash
	Terms    []byte      // for ActionPropose
	Digest   ledger.Hash // of the cut, for ActionSign
	Sig      Signature

	// Frontier is that of the cut, for ActionSign. It is optional, and lets a signer that has lost the
	// cut make it again.
	Frontier ledger.Frontier
}

// Payload encodes the record.
func (r *Record) Payload() *record.Dict {
	d := new(record.Dict).Set(record.Text(fieldAction), record.Text(r.Action))
	if r.Action == ActionPropose {
		d.Set(record.Text(fieldTerms), record.Bytes(r.Terms))
	} else {
		d.Set(record.Text(fieldProposal), record.Text(r.Proposal.String()))
	}
	if r.Action == ActionSign {
		d.Set(record.Text(fieldDigest), record.Text(r.Digest.String()))
	}
	if len(r.Frontier) > 0 {
		var rows record.List
		for _, row := range r.Frontier {
			rows = append(rows, record.Bytes(row.Append(nil)))
		}
		d.Set(record.Text(fieldFrontier), rows)
	}
	return d.Set(record.Text(fieldSig), record.Text(r.Sig.String()))
}

// Decode decodes a payload. It checks neither the signature nor the terms.
func Decode(payload *record.Dict) (*Record, error) {
	f := count.Fields{Dict: payload}
	r := &Record{Action: Action(f.Text(fieldAction, len(ActionWithdraw), true))}
	switch r.Action {
	case ActionPropose:
		value, _ := payload.Get(record.Text(fieldTerms))
		terms, ok := value.(record.Bytes)
		if !ok {
			f.Bad("%s is missing or not bytes", fieldTerms)
		}
		r.Terms, r.Proposal = terms, ProposalID(terms)
	case ActionWithdraw, ActionApprove, ActionSeal:
		r.Proposal = f.Hash(fieldProposal)
	case ActionSign:
		r.Proposal, r.Digest = f.Hash(fieldProposal), f.Hash(fieldDigest)
		r.Frontier = decodeFrontier(payload)
	default:
		f.Bad("unknown action %q", r.Action)
	}
	var err error
	if r.Sig, err = parseSignature(f.Text(fieldSig, 2*len(r.Sig), true)); err != nil {
		f.Bad("%v", err)
	}
	if f.Why != "" {
		return nil, errors.New(f.Why)
	}
	return r, nil
}

// decodeFrontier returns the frontier in a payload, or nil if it is missing or malformed. That does not
// make the record invalid, because earlier releases ignore the field.
func decodeFrontier(payload *record.Dict) (frontier ledger.Frontier) {
	value, _ := payload.Get(record.Text(fieldFrontier))
	rows, _ := value.(record.List)
	for _, item := range rows {
		raw, _ := item.(record.Bytes)
		row, err := ledger.DecodeRow(raw)
		if err != nil {
			return nil
		}
		frontier = append(frontier, row)
	}
	return frontier
}
