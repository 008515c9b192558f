package ceremony

import (
	"errors"
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
)

// Record is a record of kind "ballot" that carries a trustee's statement.
type Record struct {
	ID       record.ContentID
	Trustee  int    // the trustee whose log contains it, from 1; 0 for any other log
	Seq      uint64 // its sequence number in that log
	Disputed bool   // the log is frozen at or before it
	Says     Statement
}

// Statement is the content of a record: [Offer], [Deal], [Ready], [Complaint], [NamedSum] or
// [Share].
type Statement interface {
	// Payload encodes the statement as a record payload for a ballot.
	Payload(ballot record.ContentID) *record.Dict
}

// Offer is a trustee's first-round statement.
type Offer struct{ sealed.Offer }

// Deal is a trustee's second-round statement, in response to all offers.
type Deal struct {
	Offers []record.ContentID
	sealed.Deal
}

// Ready confirms that a trustee has its key share, and names the election that votes may be
// encrypted to.
type Ready struct {
	Deals    []record.ContentID
	Key      sealed.VerificationKey
	Election ledger.Hash
}

// Complaint accuses a dealer of sending an invalid secret share. It aborts the ceremony.
type Complaint struct {
	Deals []record.ContentID
	sealed.Complaint
}

// NamedSum proposes the sum that a trustee would decrypt.
type NamedSum struct{ Sum ledger.Hash }

// Share is a partial decryption of a sum. It is valid in any log.
type Share struct {
	Sum ledger.Hash
	sealed.Share
}

// Record actions.
const (
	actionOffer     = "key-offer"
	actionDeal      = "key-deal"
	actionReady     = "key-ready"
	actionComplaint = "key-complaint"
	actionSum       = "count-sum"
	actionShare     = "count-share"
)

// Limits on record fields, in bytes.
const (
	maxText  = 16 << 10 // of a message
	maxShare = 1 << 20
)

// payload builds a dict.
type payload struct{ *record.Dict }

func act(action string, ballot record.ContentID) payload {
	return payload{new(record.Dict)}.text("Action", action).text("ballot", ballot.String())
}

func (p payload) set(key string, v record.Value) payload {
	p.Set(record.Text(key), v)
	return p
}

func (p payload) text(key, value string) payload { return p.set(key, record.Text(value)) }

func (p payload) ids(key string, ids []record.ContentID) payload {
	list := record.List{}
	for _, id := range ids {
		list = append(list, record.Text(id.String()))
	}
	return p.set(key, list)
}

// Payload implements [Statement].
func (o Offer) Payload(ballot record.ContentID) *record.Dict {
	return act(actionOffer, ballot).text("cert", sealed.MessageText(o.Certificate)).text("commit", o.Commit.String()).Dict
}

// Payload implements [Statement].
func (d Deal) Payload(ballot record.ContentID) *record.Dict {
	secrets := record.List{}
	for _, s := range d.Secrets {
		secrets = append(secrets, record.Bytes(s))
	}
	return act(actionDeal, ballot).ids("offers", d.Offers).text("coefexps", sealed.MessageText(d.Coefficients)).
		text("signature", sealed.MessageText(d.Signature)).set("secrets", secrets).Dict
}

// Payload implements [Statement].
func (r Ready) Payload(ballot record.ContentID) *record.Dict {
	return act(actionReady, ballot).ids("deals", r.Deals).text("key", sealed.MessageText(r.Key)).text("election", r.Election.String()).Dict
}

// Payload implements [Statement].
func (c Complaint) Payload(ballot record.ContentID) *record.Dict {
	return act(actionComplaint, ballot).ids("deals", c.Deals).set("dealer", record.NewInt(int64(c.Dealer))).set("key", record.Bytes(c.Key[:])).Dict
}

// Payload implements [Statement].
func (s NamedSum) Payload(ballot record.ContentID) *record.Dict {
	return act(actionSum, ballot).text("sum", s.Sum.String()).Dict
}

// Payload implements [Statement].
func (s Share) Payload(ballot record.ContentID) *record.Dict {
	p := act(actionShare, ballot).text("sum", s.Sum.String()).set("trustee", record.NewInt(int64(s.Trustee))).set("share", record.Bytes(s.Share.Share))
	if s.HasProof() {
		p.set("proof", record.Bytes(s.Proof))
	}
	return p.Dict
}

// fields reads the fields of a payload.
type fields struct{ count.Fields }

func (f *fields) ids(key string) []record.ContentID {
	var all []record.ContentID
	for _, v := range f.List(key, sealed.MaxTrustees) {
		text, _ := v.(record.Text)
		id, err := record.ParseContentID(string(text))
		if err != nil {
			f.Bad("%s contains an invalid content ID", key)
		}
		all = append(all, id)
	}
	return all
}

func (f *fields) bytes(key string, longest int) []byte {
	v, _ := f.Dict.Get(record.Text(key))
	b, ok := v.(record.Bytes)
	if !ok || len(b) > longest {
		f.Bad("%s must be a byte string of at most %d bytes", key, longest)
	}
	return b
}

// share reads a partial decryption. A proof of the wrong type or length counts as none, and does not
// make the record malformed: older releases ignore the field, and verdicts must agree with theirs.
func (f *fields) share() sealed.Share {
	s := sealed.Share{Trustee: int(f.Number("trustee", 1, sealed.MaxTrustees, nil)), Share: f.bytes("share", maxShare)}
	v, _ := f.Dict.Get(record.Text("proof"))
	s.Proof, _ = v.(record.Bytes)
	if !s.HasProof() {
		s.Proof = nil
	}
	return s
}

func message[M sealed.Message](f *fields, key string) M {
	m, err := sealed.ParseMessage[M](f.Text(key, maxText, true))
	if err != nil {
		f.Bad("%s: %v", key, err)
	}
	return m
}

// Decode decodes a trustee's statement from the payload of a record of kind "ballot" (rule S2). It
// returns a nil statement and no error if the record has some other action.
func Decode(d *record.Dict) (ballot record.ContentID, says Statement, err error) {
	f := &fields{count.Fields{Dict: d}}
	switch action := f.Text("Action", maxText, false); action {
	case actionOffer:
		says = Offer{sealed.Offer{Certificate: message[sealed.SignedMessage](f, "cert"), Commit: f.Hash("commit")}}
	case actionDeal:
		deal := Deal{Offers: f.ids("offers"), Deal: sealed.Deal{Coefficients: message[sealed.SignedMessage](f, "coefexps"), Signature: message[sealed.Proof](f, "signature")}}
		for _, v := range f.List("secrets", sealed.MaxTrustees) {
			secret, ok := v.(record.Bytes)
			if !ok {
				f.Bad("secrets must contain only byte strings")
			}
			deal.Secrets = append(deal.Secrets, secret)
		}
		says = deal
	case actionReady:
		says = Ready{Deals: f.ids("deals"), Key: message[sealed.VerificationKey](f, "key"), Election: f.Hash("election")}
	case actionComplaint:
		c := Complaint{Deals: f.ids("deals"), Complaint: sealed.Complaint{Dealer: int(f.Number("dealer", 1, sealed.MaxTrustees, nil))}}
		if copy(c.Key[:], f.bytes("key", len(c.Key))) != len(c.Key) {
			f.Bad("key must have %d bytes", len(c.Key))
		}
		says = c
	case actionSum:
		says = NamedSum{f.Hash("sum")}
	case actionShare:
		says = Share{f.Hash("sum"), f.share()}
	default:
		return record.ContentID{}, nil, nil
	}
	ballot = f.ID("ballot")
	if f.Why != "" {
		return ballot, nil, errors.New(f.Why)
	}
	return ballot, says, nil
}

// Problem is a trustee's record that was rejected.
type Problem struct {
	Trustee int
	Record  record.ContentID
	Why     error
}

func (p Problem) Error() string { return fmt.Sprintf("trustee %d: %v", p.Trustee, p.Why) }

// Unwrap returns the cause of the rejection.
func (p Problem) Unwrap() error { return p.Why }
