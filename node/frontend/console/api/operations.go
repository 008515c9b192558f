package api

import (
	"bufio"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/files"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/audience"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/serviceops"
)

// operationRoute is the HTTP route of an entry in a table of operations.
type operationRoute struct {
	web.Route
	summary       string
	input, output reflect.Type
	streams       bool
}

// operationRoutes returns the routes that the API shares with the local socket.
func (h *Handlers) operationRoutes() []operationRoute {
	return slices.Concat(
		routesOf(h, ballotops.Table, h.Elections),
		routesOf(h, ballotops.Table, func(x *web.Exchange) ballots.Meetings { return ballots.MeetingsOf(h.Elections(x)) }),
		routesOf(h, bookops.Table, func(x *web.Exchange) books.Books { return treasury.Checker{Books: h.Books(x), Dir: h.Data} }),
		routesOf(h, bookops.Table, func(x *web.Exchange) bookops.VaultBooks {
			return bookops.VaultBooks{Books: h.Books(x), Deriver: h.Deriver}
		}),
		routesOf(h, operations.Table, func(*web.Exchange) operations.Address { return h.Node.Address() }),
		routesOf(h, fileops.Table, func(x *web.Exchange) *files.Service { return h.Node.Files(h.Writer(x)) }),
		routesOf(h, serviceops.Table, func(*web.Exchange) *mail.Service { return h.Mail }),
		routesOf(h, serviceops.Table, func(x *web.Exchange) *audience.Service { return h.Node.Audiences(h.Writer(x)) }),
		routesOf(h, serviceops.Table, func(x *web.Exchange) mail.Sender { return mail.Sender{Service: h.Mail, Elections: h.Elections(x)} }),
	)
}

// routesOf returns the routes of a table's operations on T. service returns the service as the request's user.
func routesOf[T any](h *Handlers, table operations.Entries, service func(*web.Exchange) T) (routes []operationRoute) {
	for _, op := range operations.On[T](table) {
		method, path, ok := strings.Cut(op.Route, " ")
		if !ok {
			continue
		}
		r := web.Route{Pattern: method + " /api/v1" + path, Query: op.Query, Needs: op.Needs}
		if takesBody(method, op.Input) {
			r.MaxBody = min(op.MaxBody, web.MaxUpload)
		}
		r.Handle = func(x *web.Exchange) error {
			in := op.NewInput()
			warnings, err := readBody(x, h.Caller(x), op, in)
			if err != nil {
				return err
			}
			warn(x, warnings...)
			if err := readURL(x, op, in); err != nil {
				return err
			}

			x.AllowMoreTime()
			run := func(each func(any) error) error { return op.Serve(x.Context(), h.Caller(x), service(x), in, each) }
			switch {
			case !op.Streams:
				return run(func(out any) error { return h.sendOutput(x, withWarnings(out, warnings)) })
			case op.Output.Kind() == reflect.String:
				return streamText(x, run)
			}
			return streamRows(x, run)
		}
		routes = append(routes, operationRoute{r, op.Summary, op.Input, op.Output, op.Streams})
	}
	return routes
}

func takesBody(method string, input reflect.Type) bool {
	return (method == http.MethodPost || method == http.MethodPut) && input != reflect.TypeFor[operations.None]()
}

// readBody fills the struct that in points to from the request's body, if the operation takes one.
func readBody(x *web.Exchange, c operations.Caller, op *operations.Entry, in any) (warnings []string, err error) {
	if !takesBody(x.Method, op.Input) {
		return nil, nil
	}

	warnings, err = op.Decode(c, x.Body, in)
	if refused, ok := errors.AsType[*problem.RefusedError](err); ok && refused.Class == problem.ClassDenied {
		return nil, err
	}
	if err != nil {
		return nil, web.BadBody(err)
	}
	return warnings, nil
}

// withWarnings adds warnings to an output that points to a struct with a list of them, and returns it.
func withWarnings(out any, warnings []string) any {
	value := reflect.Indirect(reflect.ValueOf(out))
	if len(warnings) == 0 || value.Kind() != reflect.Struct {
		return out
	}

	if field := value.FieldByName("Warnings"); field.CanSet() {
		if list, ok := field.Addr().Interface().(*[]string); ok {
			*list = append(slices.Clip(*list), warnings...)
		}
	}
	return out
}

// readURL fills the struct that in points to from the request's path and query.
func readURL(x *web.Exchange, op *operations.Entry, in any) error {
	query, parameters, input := x.URL.Query(), strings.Fields(op.Query), reflect.ValueOf(in).Elem()
	if slices.Contains(parameters, "rows") {
		p, err := x.ReadPaging()
		if err != nil {
			return err
		}
		query.Set("rows", strconv.Itoa(p.Rows))
	}
	if !query.Has("earlier") { // lists cover the whole chain by default
		query.Set("earlier", "true")
	}
	for _, field := range reflect.VisibleFields(input.Type()) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		text := x.PathValue(name)
		if slices.Contains(parameters, name) {
			text = query.Get(name)
		}
		if text == "" {
			continue
		}
		value := input.FieldByIndex(field.Index)
		if value.Kind() == reflect.String && !value.IsZero() && value.String() != text {
			warn(x, name+" in the body was ignored, because the URL gives it")
		}
		if err := setField(value, text); err != nil {
			return web.BadRequest("see /api/v1/openapi.json", "%s %v", name, err)
		}
	}
	if export, ok := in.(*books.ExportQuestion); ok {
		warn(x, books.IgnoredByExport(export)...)
	}
	return nil
}

// warn adds Warning headers, for a response whose body has no place for warnings.
func warn(x *web.Exchange, warnings ...string) {
	for _, text := range warnings {
		x.Answer.Header().Add("Warning", "299 - "+strconv.Quote(text))
	}
}

// setField parses text into a field. Its errors complete a sentence about the parameter.
func setField(field reflect.Value, text string) error {
	if u, ok := field.Addr().Interface().(encoding.TextUnmarshaler); ok {
		if err := u.UnmarshalText([]byte(text)); err != nil {
			return fmt.Errorf("is not valid: %w", err)
		}
		return nil
	}
	switch field.Kind() {
	case reflect.Bool:
		b, err := strconv.ParseBool(text)
		if err != nil {
			return errors.New("is neither true nor false")
		}
		field.SetBool(b)
	case reflect.Int:
		n, err := strconv.ParseUint(text, 10, 30)
		if err != nil {
			return errors.New("is not a number from 0 to 1,000,000,000")
		}
		field.SetInt(int64(n))
	default:
		field.SetString(text)
	}
	return nil
}

// sendOutput responds with an operation's only output.
func (h *Handlers) sendOutput(x *web.Exchange, out any) error {
	if acted, ok := out.(*ballots.Acted); ok {
		return x.SendJSON(acted.With(h.Commands))
	}
	if list := reflect.ValueOf(out); list.Kind() == reflect.Slice {
		if list.IsNil() {
			out = []struct{}{}
		}
		return x.SendRows(out)
	}
	return x.SendJSON(out)
}

// streamText responds with the concatenated outputs as a file.
func streamText(x *web.Exchange, run func(each func(any) error) error) error {
	return stream(x, func() { x.SetFileHeaders("export.txt", "text/plain; charset=utf-8") }, func(w io.Writer) error {
		return run(func(part any) error {
			_, err := io.WriteString(w, part.(string))
			return err
		})
	})
}

// streamRows responds with all outputs as the rows of one page, without holding them in memory.
func streamRows(x *web.Exchange, run func(each func(any) error) error) error {
	return stream(x, func() { x.Answer.Header().Set("Content-Type", "application/json") }, func(w io.Writer) error {
		rows, separator := json.NewEncoder(w), ""
		_, _ = io.WriteString(w, `{"rows":[`) // a buffered writer repeats its error
		err := run(func(row any) error {
			_, _ = io.WriteString(w, separator)
			separator = ","
			return rows.Encode(row)
		})
		_, _ = io.WriteString(w, "]}\n")
		return err
	})
}

// stream responds with everything that write writes. begin sets the headers before the first byte
// is sent, so that an early error still gets its usual response.
func stream(x *web.Exchange, begin func(), write func(io.Writer) error) error {
	response := &site.LazyResponse{Exchange: x, Begin: begin}
	w := bufio.NewWriterSize(response, 32<<10)
	err := write(w)
	if err == nil {
		err = w.Flush()
	}
	if err != nil && response.Started {
		panic(http.ErrAbortHandler) // so that the client notices
	}
	return err
}
