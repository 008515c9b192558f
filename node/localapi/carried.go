package localapi

import (
	"bytes"
	"encoding/json"
	"errors"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/access/authority"
	"pyvnode/node/access/users"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/settings"
	"pyvnode/p2p"
)

// carriedError is an error on its way over the local API. An error by which callers decide arrives
// as what it was, with its fields; of any other only the message does.
type carriedError struct {
	Type    string          `json:"type,omitempty"` // of carried; empty for all others
	Message string          `json:"message"`
	Detail  json.RawMessage `json:"detail,omitempty"`
}

// carried are the errors by which callers decide. The first that fits is taken.
var carried = []carrier{
	typed[*store.DuplicateError]("duplicate"),
	typed[*store.ConflictError]("conflict"),
	typed[*store.MissingError]("missing"),
	typed[*store.ForkError]("fork"),
	typed[*store.DoubleCitationError]("double-citation"),
	typed[*store.MustCiteError]("must-cite"),
	typed[*store.SpaceError]("space"),
	typed[*ledger.InvalidError]("invalid"),
	typed[*records.InputError]("input"),
	typed[*record.Error]("record"),
	typed[*problem.PrivateKindError]("private-kind"),
	typed[*authority.DeniedError]("denied"),
	typed[*problem.RefusedError]("refused"),
	typed[*problem.NotMemberError]("not-a-member"),
	typed[*records.UnconfirmedError]("unconfirmed"),
	typed[*proof.CosignersError]("cosigners"),
	typed[*p2p.NotReadyError]("not-ready"),
	typed[*settings.LevelError]("level"),
	sentinel("entry-file", ledger.ErrEntryFile),
	sentinel("other-network", store.ErrOtherNetwork),
	sentinel("not-found", store.ErrNotFound),
	sentinel("read-only", store.ErrReadOnly),
	sentinel("failed", store.ErrFailed),
	sentinel("closed", store.ErrClosed),
	sentinel("no-user", users.ErrNoUser),
	sentinel("user-disabled", users.ErrDisabled),
	sentinel("replicator", users.ErrNoSecondFactor),
	sentinel("not-enrolled", users.ErrNotEnrolled),
	sentinel("imported-password", users.ErrImportedPassword),
	sentinel("no-console", problem.ErrNoConsole),
	sentinel("busy", problem.ErrBusy),
	sentinel("stopping", problem.ErrStopping),
	sentinel("unsupported", errors.ErrUnsupported),
}

type carrier struct {
	name   string
	find   func(error) error // what is sent, or nil
	revive func(detail json.RawMessage) (error, error)
}

func typed[E error](name string) carrier {
	return carrier{
		name: name,
		find: func(err error) error {
			var e E
			if !errors.As(err, &e) {
				return nil
			}
			return e
		},
		revive: func(detail json.RawMessage) (error, error) {
			var e E
			err := json.Unmarshal(detail, &e)
			return e, err
		},
	}
}

func sentinel(name string, s error) carrier {
	return carrier{
		name: name,
		find: func(err error) error {
			if !errors.Is(err, s) {
				return nil
			}
			return s
		},
		revive: func(json.RawMessage) (error, error) { return s, nil },
	}
}

func carry(err error) *carriedError {
	if err == nil {
		return nil
	}
	e := &carriedError{Message: err.Error()}
	for _, c := range carried {
		if found := c.find(err); found != nil {
			if detail, err := json.Marshal(found); err == nil {
				e.Type, e.Detail = c.name, detail
			}
			break
		}
	}
	return e
}

// error returns the error as it was, as far as it was carried.
func (e *carriedError) error() error {
	if e == nil {
		return nil
	}
	remote := &remoteError{message: e.Message}
	for _, c := range carried {
		if c.name == e.Type && bytes.HasPrefix(e.Detail, []byte("{")) { // null would revive to nothing
			if cause, err := c.revive(e.Detail); err == nil {
				remote.cause = cause
			}
		}
	}
	return remote
}

// remoteError is an error that came over the local API.
type remoteError struct {
	message string
	cause   error // as it was; may be nil
}

func (e *remoteError) Error() string { return e.message }

func (e *remoteError) Unwrap() error { return e.cause }
