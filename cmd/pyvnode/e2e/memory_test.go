//go:build linux

package e2e

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// cappedConsole is the console of a real node that the kernel gives 1 GiB, with a logged-in user.
type cappedConsole struct {
	t                  *testing.T
	program, work, url string
	client             *http.Client
}

// command returns a pyvnode command that runs under the cap.
func (c *cappedConsole) command(args ...string) *exec.Cmd {
	cmd := exec.Command("/bin/sh", append([]string{"-c", `ulimit -d 1048576 && exec "$@"`, "sh", c.program, "--data", "node", "--format", "json"}, args...)...)
	cmd.Dir, cmd.Env = c.work, []string{"HOME=" + c.work}
	return cmd
}

// run runs a command, and returns a field of its output.
func (c *cappedConsole) run(field, args string) string {
	c.t.Helper()
	var stderr bytes.Buffer
	cmd := c.command(strings.Fields(args)...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		c.t.Fatalf("%s: %v\n%s%s", args, err, out, &stderr)
	}
	var fields map[string]any
	if field != "" {
		c.must(json.Unmarshal(out, &fields))
	}
	return fmt.Sprint(fields[field])
}

func (c *cappedConsole) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *cappedConsole) text(answer *http.Response, err error) string {
	c.t.Helper()
	c.must(err) // if the node has run out of memory, this is where it shows
	defer func() { _ = answer.Body.Close() }()
	page, err := io.ReadAll(answer.Body)
	c.must(err)
	return string(page)
}

// upload sends a form with a file, and checks that the answer contains a text.
func (c *cappedConsole) upload(what, path, field string, file io.Reader, want string) {
	c.t.Helper()
	c.t.Log(what)
	var head bytes.Buffer
	form := multipart.NewWriter(&head)
	for name, value := range map[string]string{"otherwise": "card", "account": "Bank", "fund": "General"} {
		c.must(form.WriteField(name, value))
	}
	_, err := form.CreateFormFile(field, "upload")
	c.must(err)
	body := io.MultiReader(&head, file, strings.NewReader("\r\n--"+form.Boundary()+"--\r\n"))
	if page := c.text(c.client.Post(c.url+path, form.FormDataContentType(), body)); !strings.Contains(page, want) {
		_, page, _ = strings.Cut(page, "<main")
		c.t.Errorf("%s: the answer lacks %q:\n%.2000s", what, want, page)
	}
}

// zipped returns a zip archive of names and contents.
func (c *cappedConsole) zipped(parts ...string) string {
	var out strings.Builder
	w := zip.NewWriter(&out)
	for i := 0; i < len(parts); i += 2 {
		part, err := w.Create(parts[i])
		c.must(err)
		_, err = io.WriteString(part, parts[i+1])
		c.must(err)
	}
	c.must(w.Close())
	return out.String()
}

func (c *cappedConsole) xlsx(rows, sharedStrings string) string {
	return c.zipped("xl/workbook.xml", `<workbook><sheets><sheet name="a" id="r"/></sheets></workbook>`,
		"xl/_rels/workbook.xml.rels", `<Relationships><Relationship Id="r" Type="worksheet" Target="a.xml"/></Relationships>`,
		"xl/a.xml", "<worksheet><sheetData>"+rows+"</sheetData></worksheet>", "xl/sharedStrings.xml", "<sst>"+sharedStrings+"</sst>")
}

func (c *cappedConsole) ods(rows, columns int, text string) string {
	return c.zipped("content.xml", fmt.Sprintf(`<table><table-row><table-cell><p>Name</p></table-cell></table-row>
<table-row number-rows-repeated="%d"><table-cell number-columns-repeated="%d"><p>%s</p></table-cell></table-row></table>`, rows, columns, text))
}

// TestUploadsUnderMemoryCap sends a node files that describe gigabytes, and the largest that users
// really bring. It must refuse the first kind, read the second, and keep nothing of either.
func TestUploadsUnderMemoryCap(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	work, err := os.MkdirTemp("", "m") // short enough for a socket
	c := &cappedConsole{t: t, program: filepath.Join(binary(t), "pyvnode"), work: work, client: new(http.Client)}
	c.must(err)
	t.Cleanup(func() { _ = os.RemoveAll(work) })
	const passphrase = "five green oars in a row"
	c.must(os.WriteFile(filepath.Join(work, "pass"), []byte(passphrase), 0o600))
	for _, args := range []string{
		"network create --name club --strength 1", "vault init --passphrase-file pass",
		"user add ida --password-file pass --web-only --admin", "user enrol ida", "user role ida +officer +treasurer",
		"election define --recorded --title Roof --motion",
		"book create Fund", "book account Fund Bank --class holding --asset USD/2", "book fund Fund General",
	} {
		c.run("", args)
	}
	list := "/elections/" + c.run("ballot", "election status Roof") + "/list"
	statement := "/books/" + c.run("book", "book balance Fund") + "/import"

	run := c.command("run", "--listen", "/ip4/127.0.0.1/tcp/0", "--legacy-listen", "off", "--web-listen", "127.0.0.1:0")
	run.Stderr = t.Output()
	p, err := launch(run)
	c.must(err)
	t.Cleanup(func() { c.must(p.stop()) })
	node, err := p.ready()
	c.must(err)
	c.url = node.Web
	c.client.Jar, err = cookiejar.New(nil)
	c.must(err)
	c.text(c.client.PostForm(c.url+"/login/code", url.Values{"code": {c.run("code", "web login ida")}}))
	c.text(c.client.PostForm(c.url+"/voters/unlock", url.Values{"passphrase": {passphrase}}))

	repeat := strings.Repeat
	fill := func(unit string) string { return repeat(unit, 20<<20/len(unit)) }
	for _, bad := range []struct{ what, path, file, want string }{
		{"a repeated cell", list, c.ods(1, 1000, repeat("a", 500_000)), "too large"},
		{"a repeated row", list, c.ods(1_000_000, 1, "a"), "more than 200000 rows"},
		{"a reused shared string", list, c.xlsx(repeat(`<row><c t="s"><v>0</v></c></row>`, 10_000), "<si><t>"+repeat("a", 500_000)+"</t></si>"), "too large"},
		{"short lines", list, "Name\n" + fill("a\n"), "more than 200000 rows"},
		{"one long line", list, "Name;No\n" + fill(";"), "is longer than"},
		{"a file over the limit", list, repeat("a", 25<<20), "too large"},
		{"a workbook as a statement", statement, c.ods(1000, 1000, repeat("a", 5000)), "too large"},
		{"cells across lines", statement, "Date,Amount\n" + fill("\"\n\",,,,,,"), "is longer than"},
		{"broken lines", statement, "Date,Amount\n" + repeat("a\"\n", 2_000_000), "more than 100000 lines"},
		{"CAMT payments", statement, "<Document><Stmt><Ntry><NtryDtls>" + fill("<TxDtls/>"), "more than 100000 lines"},
		{"CAMT attributes", statement, "<Document" + fill(` a=""`) + "/>", "damaged"},
		{"MT940 fields", statement, fill(":20:\n"), "more than 100000 lines"},
		{"OFX statements", statement, "<OFX>" + fill("<STMTRS>"), "more than 100000 lines"},
	} {
		c.upload(bad.what, bad.path, "list", strings.NewReader(bad.file), bad.want)
	}

	c.upload("a statement without columns", statement, "list", strings.NewReader("!Type:Bank\nD2026-03-14\nT47.31\nPGarden club\n^\n"), "47.31")

	var table, rows, shared strings.Builder
	for i := range 100_001 {
		cells := []string{"Name", "Number", "Address", "E-mail"}
		if i > 0 {
			name := strings.Map(func(digit rune) rune { return 'a' + digit - '0' }, fmt.Sprint(i))
			cells = []string{"Ana Lind" + name, fmt.Sprint(i), fmt.Sprintf("%d Long Harbour Road by the Old Lighthouse", i), name + "@members.example.org"}
		}
		table.WriteString(strings.Join(cells, ";") + "\r\n")
		rows.WriteString("<row>")
		for j, cell := range cells {
			fmt.Fprintf(&rows, `<c t="s"><v>%d</v></c>`, i*len(cells)+j)
			shared.WriteString("<si><t>" + cell + "</t></si>")
		}
		rows.WriteString("</row>")
	}
	c.upload("100,000 voters as CSV", list, "list", strings.NewReader(table.String()), "100,000")
	c.upload("100,000 voters as XLSX", list, "list", strings.NewReader(c.xlsx(rows.String(), shared.String())), "100,000")

	zeros, err := os.Open("/dev/zero")
	c.must(err)
	defer func() { _ = zeros.Close() }()
	var header bytes.Buffer
	c.must(tar.NewWriter(&header).WriteHeader(&tar.Header{Name: "pyvnode-000001-a", Size: 200 << 20}))
	c.upload("a backup that is cut off", "/setup/restore", "file", io.MultiReader(&header, io.LimitReader(zeros, 100<<20)), "not a backup")
	c.upload("a copy over the limit", "/audit/copy", "file", io.LimitReader(zeros, 257<<20), "too large")
	c.upload("a large copy", "/audit/copy", "file", io.LimitReader(zeros, 250<<20), "Check a copy")
	for strings.Contains(c.text(c.client.Get(c.url+"/audit/copy")), "is being checked") {
	}
	for _, name := range []string{"backup-to-restore", "copy-to-check"} {
		if _, err := os.Lstat(filepath.Join(work, "node", name)); err == nil {
			t.Errorf("%s was left behind", name)
		}
	}
}
