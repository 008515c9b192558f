package legacy

import (
	"pyvnode/ledger/record"
	"pyvnode/legacy/wire"
)

// reply is a command's response, along with any follow-up action on the connection.
type reply struct {
	value   record.Value
	key     wire.SessionKey         // if set, the session key from the next message on
	then    func(*connection) error // if set, takes over the connection until it returns
	finally func()                  // if set, must be called at the end, whether or not then runs
	end     bool                    // send "Disconnected." and close the connection
}

// ok returns the reply ["OK", …].
func ok(rest ...any) reply { return reply{value: list("OK", rest...)} }

// refuse returns the reply ["ERR", …].
func refuse(rest ...any) reply { return reply{value: list("ERR", rest...)} }

// failed returns the reply for a command that could not be processed (docs/design/original-protocol.md
// §5).
func failed(reason string) reply { return refuse("on processing request.", reason) }

// asTuple converts the reply to a tuple, for commands to which the original replies with one.
func (r reply) asTuple() reply {
	if l, isList := r.value.(record.List); isList {
		r.value = record.Tuple(l)
	}
	return r
}

// list builds a list from strings, numbers, bytes and values.
func list(first any, rest ...any) record.List {
	l := make(record.List, 0, 1+len(rest))
	l = append(l, value(first))
	for _, v := range rest {
		l = append(l, value(v))
	}
	return l
}

func value(v any) record.Value {
	switch v := v.(type) {
	case record.Value:
		return v
	case string:
		return record.Text(v)
	case []byte:
		return record.Bytes(v)
	case int:
		return record.NewInt(int64(v))
	case []string:
		l := make(record.List, len(v))
		for i, s := range v {
			l[i] = record.Text(s)
		}
		return l
	}
	panic("legacy: unsupported value type in reply") // a bug in this package
}
