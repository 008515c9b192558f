package localapi

import (
	"bytes"
	"encoding/json"
	"errors"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/raw"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/p2p/netstatus"
)

// wireError is the encoding of an error in the local API. The errors listed in errorCodecs keep
// their type and fields. Others keep only their message.
type wireError struct {
	Type    string          `json:"type,omitempty"` // name in errorCodecs; empty for other errors
	Message string          `json:"message"`
	Detail  json.RawMessage `json:"detail,omitempty"`
}

// errorCodecs lists the errors that callers inspect. The first match is used.
var errorCodecs = []carrier{
	typed[*intake.ConditionError]("condition"), // first, because it can wrap a conflict
	typed[*intake.StaleError]("stale"),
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
	typed[*netstatus.NotReadyError]("not-ready"),
	typed[*settings.LevelError]("level"),
	sentinel("entry-file", ledger.ErrEntryFile),
	sentinel("other-network", store.ErrOtherNetwork),
	sentinel("not-found", store.ErrNotFound),
	sentinel("read-only", store.ErrReadOnly),
	sentinel("failed", store.ErrFailed),
	typed[*raw.DamageError]("damage"), // after "failed", which can wrap it
	sentinel("closed", store.ErrClosed),
	sentinel("no-user", users.ErrNoUser),
	sentinel("user-disabled", users.ErrDisabled),
	sentinel("replicator", users.ErrNoSecondFactor),
	sentinel("program", users.ErrProgram),
	sentinel("not-enrolled", users.ErrNotEnrolled),
	sentinel("imported-password", users.ErrImportedPassword),
	sentinel("no-console", problem.ErrNoConsole),
	sentinel("busy", problem.ErrBusy),
	sentinel("stopping", problem.ErrStopping),
	sentinel("unsupported", errors.ErrUnsupported),
}

type carrier struct {
	name   string
	find   func(error) error // returns the error to encode, or nil if there is no match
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

func carry(err error) *wireError {
	if err == nil {
		return nil
	}
	e := &wireError{Message: err.Error()}
	for _, c := range errorCodecs {
		if found := c.find(err); found != nil {
			if detail, err := json.Marshal(found); err == nil {
				e.Type, e.Detail = c.name, detail
			}
			break
		}
	}
	return e
}

// error reconstructs the original error as far as possible.
func (e *wireError) error() error {
	if e == nil {
		return nil
	}
	remote := &remoteError{message: e.Message}
	for _, c := range errorCodecs {
		if c.name == e.Type && bytes.HasPrefix(e.Detail, []byte("{")) { // null would decode to a nil pointer
			if cause, err := c.revive(e.Detail); err == nil {
				remote.cause = cause
			}
		}
	}
	return remote
}

// remoteError is an error received over the local API.
type remoteError struct {
	message string
	cause   error // the reconstructed error; may be nil
}

func (e *remoteError) Error() string { return e.message }

func (e *remoteError) Unwrap() error { return e.cause }
