package api

import (
	"bytes"
	"encoding"
	"encoding/json"
	"flag"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger/audit"
	"pyvnode/ledger/election"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/frontend/console/feed"
	"pyvnode/node/frontend/console/files"
	"pyvnode/node/frontend/console/votes"
	"pyvnode/node/frontend/web"
	"pyvnode/p2p/netstatus"
)

var update = flag.Bool("update", false, "write openapi.json")

// listed is the answer of a route with a short list.
type listed[T any] struct {
	Rows []T `json:"rows"`
}

// description documents a route, apart from its parameters.
type description struct {
	summary       string
	takes, answer any
	status        string // of the answer; 200 if it is empty
	media         string // JSON if it is empty
	input         reflect.Type
	upload        bool // the request's body is raw bytes
}

// describe documents a route from a table of operations.
func describe(op operationRoute) description {
	d, out := description{summary: op.summary, input: op.input}, op.output
	if op.Needs != 0 {
		d.summary += " Needs the role " + strings.Join(op.Needs.Names(), " or ") + "."
	}
	if takesBody(strings.Fields(op.Pattern)[0], op.input) {
		d.takes = reflect.Zero(op.input).Interface()
	}
	switch {
	case op.streams && out.Kind() == reflect.String:
		d.media = "text/plain"
		return d
	case out.Kind() == reflect.Pointer:
		out = out.Elem()
	}
	if op.streams {
		out = reflect.SliceOf(out)
	}
	if out.Kind() == reflect.Slice {
		out = reflect.StructOf([]reflect.StructField{{Name: "Rows", Type: out, Tag: `json:"rows"`}})
	}
	d.answer = reflect.Zero(out).Interface()
	return d
}

// described documents the routes that are in no table of operations.
var described = map[string]description{
	"GET /api/v1/openapi.json": {summary: "This file.", answer: map[string]any{}},
	"GET /api/v1/status":       {summary: "How the node is.", answer: health.Status{}},
	"GET /api/v1/events": {summary: "The console's feed, which skips records in a burst. It is a stream of server-sent events of which each has this JSON as its data. With \"Accept: application/json\", " +
		"what is new until now.", answer: feed.News{}, media: "text/event-stream"},
	"GET /api/v1/parties":       {summary: "This node, and those whom the genesis document names.", answer: listed[health.Party]{}},
	"GET /api/v1/peers":         {summary: "Neighbours.", answer: listed[health.Peer]{}},
	"GET /api/v1/links":         {summary: "Peers to which ledger entries are pushed.", answer: listed[netstatus.LinkInfo]{}},
	"GET /api/v1/evidence":      {summary: "What proves that origins lied.", answer: listed[records.Accusation]{}},
	"GET /api/v1/evidence/{id}": {summary: "One piece of evidence, with its bytes. It is named by its ID, or 12 digits of it, or the origin that it accuses.", answer: records.Accusation{}},
	"GET /api/v1/frontier":      {summary: "Exactly what is held.", answer: records.Holding{}},
	"GET /api/v1/records": {summary: "Records: the newest first, or, with from or to, the earliest first by the times in their headers.",
		answer: web.Rows[records.Listed]{}},
	"POST /api/v1/records": {summary: "Store a record, or make one of a payload and store it. It answers 201 once the record is durable, and 200 if it was held before.",
		takes: intake.PutRequest{}, answer: records.PutResult{}, status: "201"},
	"POST /api/v1/records/batch": {
		summary: "Store up to 256 records in order, and optionally wait for them. The batch is not atomic: check complete, and each result.",
		takes:   ledgerapi.BatchRequest{}, answer: ledgerapi.BatchResponse{},
	},
	"POST /api/v1/records/follow": {
		summary: "Wait for the records after a cursor. Every record is delivered at least once. Read-only tokens may use it.",
		takes:   ledgerapi.FollowRequest{}, answer: client.Page{},
	},
	"POST /api/v1/files": {
		summary: "Notarise the request's body as a file of up to 256 MiB, and share it. It does not wait for confirmation. Needs the role files.",
		upload:  true, answer: client.File{},
	},
	"PUT /api/v1/files/{id}/content": {
		summary: "Put a saved copy of a file back, which the node checks against the ledger. Needs the role files.",
		upload:  true, answer: client.File{},
	},
	"GET /api/v1/files/{id}/content": {
		summary: "A file's content, which the node verifies before it sends any. Needs the role files.",
		media:   "application/octet-stream",
	},
	"GET /api/v1/state": {
		summary: "The keys of a kind with their current records, sorted by key. The parameter kind is required.",
		answer:  client.StatePage{},
	},
	"GET /api/v1/history": {
		summary: "The records that any party has put with a kind and a key, oldest network first, and in each writer's order. Both parameters are required.",
		answer:  ledgerapi.HistoryPage{},
	},
	"GET /api/v1/receipts/{ref}":                    {summary: "The ledger receipt of the record with a header or a content ID.", answer: client.Receipt{}},
	"GET /api/v1/receipts/{origin}/{seq}":           {summary: "The ledger receipt of the entry at a place.", answer: client.Receipt{}},
	"GET /api/v1/receipts/{network}/{origin}/{seq}": {summary: "The ledger receipt of the entry at a place in one network.", answer: client.Receipt{}},
	"GET /api/v1/records/{network}/{origin}/{seq}":  {summary: "The ledger entry at a place in one network.", answer: listed[records.Found]{}},

	"GET /api/v1/records/{ref}":              {summary: "All ledger entries of the records with a header or a content ID.", answer: listed[records.Found]{}},
	"GET /api/v1/records/{origin}/{seq}":     {summary: "The ledger entry at a place.", answer: listed[records.Found]{}},
	"GET /api/v1/records/{origin}/{seq}/raw": {summary: "The record at a place, as the original protocol has it.", media: "application/octet-stream"},
	"GET /api/v1/search":                     {summary: "The search that is under way, or the last one.", answer: records.Search{}},
	"POST /api/v1/search":                    {summary: "Search all records for a text, in the background. Only one search goes on at a time.", takes: searchFor{}, answer: records.Search{}, status: "202"},
	"DELETE /api/v1/search":                  {summary: "Stop the search.", answer: records.Search{}},
	"GET /api/v1/audit":                      {summary: "The last audit, and the one that is under way.", answer: auditing{}},
	"POST /api/v1/audit":                     {summary: "Check everything anew, in the background.", answer: auditing{}, status: "202"},
	"DELETE /api/v1/audit":                   {summary: "Stop the audit.", answer: auditing{}},
	"GET /api/v1/journal":                    {summary: "What was done in the party's name, the newest first. For administrators.", answer: journalRows{}},
	"GET /api/v1/users":                      {summary: "Users and their roles. For administrators.", answer: listed[apiUser]{}},
	"POST /api/v1/elections/{ballot}/cards":  {summary: "The voting cards again, with the same codes and the current address: HTML to print, or CSV. For officers; the vault must be unlocked.", takes: votes.PrintRequest{}, media: "text/html"},
}

// parameters are those of queries.
var parameters = map[string]string{
	"after":        "Where to go on: the next of the page before, or the id of the last news.",
	"allow-empty":  "With true, an empty file is accepted.",
	"header":       "The field file of the file's receipt.",
	"at":           "A ledger entry, by its hash or its place: only what is in its past counts.",
	"class":        "Only events of this class.",
	"from":         "Only records made at this time or later, such as 2026-11-22 or 2026-11-22T18:00:00Z.",
	"key":          "The key with which the records were put.",
	"kind":         "Only records of this kind.",
	"network":      "The ID of the network that holds the entry, or its first 12 digits. The default is the newest that has such an entry.",
	"name":         "The file's name, of at most 255 bytes.",
	"pending":      "With true, only the files that are to erase.",
	"records":      "With true, private records instead of files.",
	"recipient":    "A party that gets the file, by name or peer ID, or all. Repeat it for more.",
	"salt":         "32 random bytes in hex. Repeating an upload with them gives the same ID, and no second record.",
	"page":         "For pages: a page of which parts are sent in place of values.",
	"earlier":      "With false, only the current network. The default is true.",
	"rankings":     "With true, also the counted votes of ranked questions.",
	"reason":       "Only events with this reason.",
	"rows":         "How many rows, at most.",
	"seen":         "With true, also the cosigners' signed sightings of the record, which prove by when it existed. In a private network, they can be missing or late.",
	"to":           "Only records made before this time; a date includes the day.",
	"topics":       "Some of records, standings (of the newest ones), log (for administrators), replicator (its log), replication, pace (records that came in), status, network (the status, and what each party holds) and search, with commas between them.",
	"as":           "hledger (the default), beancount, csv, 360giving or 360giving-csv.",
	"by":           "Break a budget report down by month or year.",
	"category":     "The spending category of grants.",
	"corrected":    "With true, also reversed entries and their reversals.",
	"year":         "The financial year that begins in this calendar year, instead of since and until.",
	"basis":        "The basis of the annual report: cash, or by default accrual.",
	"currency":     "Convert all amounts to this currency, at the book's exchange rates.",
	"fund":         "Only entries of this fund.",
	"limit":        "At most this many entries. By default, all.",
	"newest":       "Only this many of the newest transactions.",
	"no_receipt":   "With true, only payments without a receipt.",
	"of":           "An account or a fund.",
	"organisation": "The organisation's identifier in a list of grants, such as GB-CHC-1164883.",
	"prefix":       "In an export, the publisher's 360Giving prefix. In a list of keys, only those that begin with this text.",
	"party":        "Only this party's last record of each key.",
	"conflicts":    "With true, only the keys that have several current records.",
	"confirmed":    "With false, unconfirmed records count too.",
	"ref":          "A transaction's reference.",
	"since":        "The first day, as YYYY-MM-DD.",
	"skip":         "Leave out this many of the newest entries.",
	"text":         "An amount, or words from an entry's public texts.",
	"traced":       "With true, also how much of each transaction is used and left.",
	"until":        "The last day, as YYYY-MM-DD.",
	"voter":        "Only the voter with this ID.",
	"what":         "A voter ID; the beginning of the content ID of a registration or an event; or a place.",
}

type object = map[string]any

// TestOpenAPI compares openapi.json with the routes and their types. With -update it rewrites it.
func TestOpenAPI(t *testing.T) {
	t.Parallel()
	h := &Handlers{SubjectRoutes: slices.Concat(new(votes.Handlers).APIRoutes(), new(files.Handlers).APIRoutes())}
	routes := h.Routes()
	s := schemas{t: t, types: map[string]reflect.Type{}, all: object{}, comments: map[string]string{}, read: map[string]bool{}}
	paths, described := object{}, maps.Clone(described)
	for _, op := range h.operationRoutes() {
		described[op.Pattern] = describe(op)
	}
	for _, r := range routes {
		d, ok := described[r.Pattern]
		if !ok {
			t.Errorf("%s is not described", r.Pattern)
			continue
		}
		for name := range strings.FieldsSeq(r.Query) {
			if parameters[name] == "" {
				t.Errorf("%s: parameter %s is not described", r.Pattern, name)
			}
			if d.input != nil && !slices.ContainsFunc(reflect.VisibleFields(d.input), func(f reflect.StructField) bool {
				return strings.HasPrefix(f.Tag.Get("json")+",", name+",")
			}) {
				t.Errorf("%s: parameter %s sets no field", r.Pattern, name)
			}
		}
		method, path, _ := strings.Cut(r.Pattern, " ")
		if paths[path] == nil {
			paths[path] = object{}
		}
		operation := s.operation(&r, d.summary, d.takes, d.answer, d.status, d.media)
		if d.upload {
			operation["requestBody"] = object{"required": true, "content": object{"application/octet-stream": object{}}}
		}
		paths[path].(object)[strings.ToLower(method)] = operation
	}
	if len(described) != len(routes) {
		t.Errorf("%d routes are described, and there are %d", len(described), len(routes))
	}
	failed := object{"type": "object", "required": []string{"error"}, "properties": object{"error": s.of(reflect.TypeFor[problem.Problem]())}}
	s.all["Failure"] = failed
	doc := object{
		"openapi": "3.1.0",
		"info": object{"title": "pyvnode", "version": "1", "description": "What can be asked of a node and done with it, in the same words as on the command line. " +
			"Errors have a reason for programs, a message, and a hint what to do. Fields may be added."},
		"servers":  []object{{"url": "/"}},
		"security": []object{{"token": []string{}}, {"session": []string{}}},
		"paths":    paths,
		"components": object{"schemas": s.all, "securitySchemes": object{
			"token":   object{"type": "http", "scheme": "bearer", "description": "Made by the operator of the node, on its command line"},
			"session": object{"type": "apiKey", "in": "cookie", "name": "pyvnode", "description": "Of a browser that is logged in; its name ends with that of the node"},
		}},
	}
	raw, err := json.MarshalIndent(doc, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	raw = append(raw, '\n')
	if *update {
		if err := os.WriteFile("openapi.json", raw, 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if !bytes.Equal(raw, openAPI) {
		t.Error("openapi.json is out of date; run make docs")
	}
}

// schemas makes JSON schemas of types. Their descriptions are the comments in the source.
type schemas struct {
	t        *testing.T
	types    map[string]reflect.Type // by name
	all      object                  // by name
	comments map[string]string
	read     map[string]bool // packages whose comments were read
}

func (s *schemas) operation(r *web.Route, summary string, takes, answer any, status, media string) object {
	op := object{"summary": summary, "operationId": operationID(r.Pattern)}
	var params []object
	for part := range strings.SplitSeq(r.Pattern, "/") {
		if name, ok := strings.CutPrefix(part, "{"); ok {
			params = append(params, object{"name": strings.TrimSuffix(name, "}"), "in": "path", "required": true, "schema": object{"type": "string"}})
		}
	}
	for name := range strings.FieldsSeq(r.Query) {
		schema := object{"type": "string"}
		if name == "rows" {
			schema = object{"type": "integer", "minimum": 1, "maximum": web.MaxRows, "default": web.DefaultRows}
		}
		isFilter := r.Pattern == "GET /api/v1/files" || r.Pattern == "GET /api/v1/state"
		required := name == "topics" || name == "what" || (name == "key" && !isFilter)
		params = append(params, object{"name": name, "in": "query", "required": required, "description": parameters[name], "schema": schema})
	}
	if params != nil {
		op["parameters"] = params
	}
	if takes != nil {
		op["requestBody"] = object{"required": true, "content": object{"application/json": object{"schema": s.of(reflect.TypeOf(takes))}}}
	}
	content := object{}
	if answer != nil {
		content["application/json"] = object{"schema": s.of(reflect.TypeOf(answer))}
	}
	if media != "" {
		content[media] = object{"schema": object{"type": "string"}}
	}
	if status == "" {
		status = "200"
	}
	answers := object{
		status:    object{"description": "It is done.", "content": content},
		"default": object{"description": "It is not.", "content": object{"application/json": object{"schema": object{"$ref": "#/components/schemas/Failure"}}}},
	}
	if status == "201" {
		answers["200"] = object{"description": "It was held before.", "content": content}
	}
	op["responses"] = answers
	if r.Open {
		op["security"] = []object{}
	}
	return op
}

func operationID(pattern string) string {
	return strings.Join(strings.FieldsFunc(strings.Replace(strings.ToLower(pattern), "/api/v1", "", 1), func(r rune) bool { return strings.ContainsRune(" /{}.", r) }), "-")
}

var (
	textMarshaler = reflect.TypeFor[encoding.TextMarshaler]()
	jsonMarshaler = reflect.TypeFor[json.Marshaler]()
)

// leftOut are fields that are not there as long as nobody knows what people chose in a secret ballot.
var leftOut = map[reflect.Type][]string{
	reflect.TypeFor[election.DocumentTotals](): {"valid", "blank", "options"},
	reflect.TypeFor[election.OptionTotals]():   {"number"},
}

// of returns the schema of a type.
func (s *schemas) of(t reflect.Type) object {
	switch {
	case t == reflect.TypeFor[time.Time](), t == reflect.TypeFor[problem.Moment]():
		return object{"type": "string", "format": "date-time"}
	case t == reflect.TypeFor[json.RawMessage]():
		return object{}
	case t == reflect.TypeFor[*client.Replaced]():
		return object{"anyOf": []object{{"type": "array", "items": object{"type": "string"}}, {"type": "string", "enum": []string{"current"}}}}
	case t.Kind() == reflect.Pointer:
		in := s.of(t.Elem())
		if text, ok := in["type"].(string); ok {
			in["type"] = []string{text, "null"}
			return in
		}
		return object{"anyOf": []object{in, {"type": "null"}}}
	case t == reflect.TypeFor[records.Holding](), t == reflect.TypeFor[audit.Report](), leftOut[t] != nil: // and a freeze under its former name too
		return s.ofStruct(t)
	case t.Implements(jsonMarshaler):
		return object{} // as it likes
	case t.Implements(textMarshaler):
		return object{"type": "string"}
	}
	switch t.Kind() {
	case reflect.Bool:
		return object{"type": "boolean"}
	case reflect.String:
		return object{"type": "string"}
	case reflect.Float64:
		return object{"type": "number"}
	case reflect.Int, reflect.Int64, reflect.Uint, reflect.Uint64, reflect.Uint32, reflect.Int32, reflect.Uint8:
		return object{"type": "integer"}
	case reflect.Slice, reflect.Array:
		if t.Elem().Kind() == reflect.Uint8 {
			return object{"type": []string{"string", "null"}, "contentEncoding": "base64"}
		}
		return object{"type": []string{"array", "null"}, "items": s.of(t.Elem())}
	case reflect.Map:
		return object{"type": []string{"object", "null"}, "additionalProperties": s.of(t.Elem())}
	case reflect.Struct:
		return s.ofStruct(t)
	}
	return object{}
}

// subjects are the packages whose types have schemas of the same name. Names of releases stay.
var subjects = []string{
	"problem", "health", "records", "intake", "compare", "ballots", "registry", "books", "treasury", "model", "classify",
	"balances", "donors", "taxclaim", "published", "web", "api", "feed", "network", "votes",
	"operations", "ballotops", "bookops", "fileops", "serviceops",
}

// releasedNames keeps the schema names of types and packages that were renamed after a release.
var releasedNames = strings.NewReplacer(
	"NetstatusEntryCounts", "P2pCame",
	"NetstatusOfflineParty", "P2pAway",
	"NetstatusReceivedEntries", "P2pReceived",
	"NetstatusSyncProgress", "P2pProgress",
	"Netstatus", "P2p",
	"Livecount", "Live",
	"Livetally", "Live",
	"Closings", "Live",
	"PutRequest", "Wanted",
	"MailVaultPassphrase", "VaultPassphrase",
	"BookshelfRoleChange", "RoleChange",
)

func (s *schemas) ofStruct(t reflect.Type) object {
	name := t.Name()
	if name == "" || strings.Contains(name, "[") {
		return s.object(t)
	}
	name = strings.ToUpper(name[:1]) + name[1:]
	if pkg := filepath.Base(t.PkgPath()); !slices.Contains(subjects, pkg) {
		name = strings.ToUpper(pkg[:1]) + pkg[1:] + name
	}
	name = releasedNames.Replace(name)
	if other := s.types[name]; other != nil && other != t {
		s.t.Errorf("%v and %v would share the schema %s", other, t, name)
	}
	if s.all[name] == nil {
		s.types[name] = t
		s.all[name] = object{} // it may hold itself
		s.all[name] = s.object(t)
	}
	return object{"$ref": "#/components/schemas/" + name}
}

func (s *schemas) object(t reflect.Type) object {
	properties, required := object{}, []string{}
	s.fields(t, properties, &required)
	required = slices.DeleteFunc(required, func(name string) bool { return slices.Contains(leftOut[t], name) })
	slices.Sort(required)
	out := object{"type": "object", "properties": properties}
	if len(required) > 0 {
		out["required"] = required
	}
	return out
}

func (s *schemas) fields(t reflect.Type, properties object, required *[]string) {
	for f := range t.Fields() {
		if f.Type == reflect.TypeFor[*problem.ToDo]() { // the API has it in the hint
			continue
		}
		tag, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case tag == "-", !f.IsExported() && !f.Anonymous:
			continue
		case f.Anonymous && tag == "":
			s.fields(f.Type, properties, required)
			continue
		case tag == "":
			tag = f.Name
		}
		schema := s.of(f.Type)
		if text := s.comment(t, f.Name); text != "" {
			schema["description"] = text
		}
		properties[tag] = schema
		if !strings.Contains(options, "omit") && !slices.Contains(*required, tag) {
			*required = append(*required, tag)
		}
	}
}

// comment returns what the source says of a field.
func (s *schemas) comment(t reflect.Type, field string) string {
	module := strings.TrimSuffix("pyvnode/node", "node") // scripts/module-path renames only whole import paths
	path, ok := strings.CutPrefix(t.PkgPath(), module)
	if !ok {
		return ""
	}
	if !s.read[path] {
		s.read[path] = true
		s.readComments(filepath.Join("..", "..", "..", "..", filepath.FromSlash(path)), path)
	}
	name, _, _ := strings.Cut(t.Name(), "[")
	return s.comments[path+"."+name+"."+field]
}

func (s *schemas) readComments(dir, path string) {
	files, _ := fs.Glob(os.DirFS(dir), "*.go")
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(dir, name), nil, parser.ParseComments)
		if err != nil {
			continue
		}
		ast.Inspect(file, func(n ast.Node) bool {
			spec, ok := n.(*ast.TypeSpec)
			if !ok {
				return true
			}
			if is, ok := spec.Type.(*ast.StructType); ok {
				for _, f := range is.Fields.List {
					text := strings.Join(strings.Fields(f.Doc.Text()+" "+f.Comment.Text()), " ")
					for _, name := range f.Names {
						s.comments[path+"."+spec.Name.Name+"."+name.Name] = text
					}
				}
			}
			return true
		})
	}
}
