package public

import (
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"fmt"
	"regexp"
	"strings"
	"sync"

	"pyvnode/ledger/record"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/frontend/web"
)

//go:embed verify
var verifierFiles embed.FS

// VerifierName is the name of the file that [Verifier] returns.
const VerifierName = "verify.html"

// Verifier returns the page that checks receipts without a node or a network: one file, to be opened from disk. It
// depends only on the embedded sources, so every build has the same bytes, and its hash identifies it.
var Verifier = sync.OnceValue(func() []byte {
	style := embedded("verify/page.css")
	script := verifierScript("verify/page.js")
	all := pageTexts()
	var languages, noScript strings.Builder
	for _, tag := range locale.Languages() {
		spoken := fmt.Sprintf(`lang="%s" dir="%s"`, tag, locale.Direction(tag))
		fmt.Fprintf(&languages, "<button type=\"button\" %s>%s</button>\n", spoken, locale.Name(tag))
		fmt.Fprintf(&noScript, "<p %s>%s</p>", spoken, all.In(tag).Plain("cast.no-script"))
	}
	return []byte(strings.NewReplacer(
		"{{languages}}", languages.String(), "{{no script}}", noScript.String(),
		"{{style}}", style, "{{style hash}}", policyHash(style),
		"{{script}}", script, "{{script hash}}", policyHash(script),
	).Replace(embedded("verify/page.html")))
})

// pageTexts are the texts of the public pages.
func pageTexts() *locale.Catalogue {
	texts, err := locale.Read(files)
	if err != nil {
		panic(err)
	}
	return texts
}

// embedded returns an embedded file.
func embedded(name string) string {
	for _, files := range []embed.FS{verifierFiles, web.AssetFiles, files} {
		if raw, err := files.ReadFile(name); err == nil {
			return string(raw)
		}
	}
	panic("nothing is embedded as " + name)
}

// policyHash returns the hash by which a Content-Security-Policy allows an inline script or style.
func policyHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

var (
	imports = regexp.MustCompile(`(?m)^import .*;.*\n`)
	exports = regexp.MustCompile(`(?m)^export `)
)

// verifierScript joins the verifier's modules into one script, because a page opened from disk
// cannot load modules. Their top-level names must therefore be distinct.
func verifierScript(more ...string) string {
	var b strings.Builder
	b.WriteString("\n" + verifierTables())
	library, names, _ := strings.Cut(embedded("assets/noble.js"), "\nexport ")
	names = strings.TrimSpace(names)
	fmt.Fprintf(&b, "const %s = (() => {\n%s\nreturn %s\n})();\n", strings.TrimSuffix(names, ";"), library, names)
	for _, name := range append([]string{"assets/bytes.js", "assets/pack.js", "assets/elements.js", "assets/form.js", "assets/record.js", "assets/entry.js",
		"assets/inclusion.js", "verify/work.js", "verify/genesis.js", "verify/chain.js", "verify/receipt.js", "verify/certificate.js",
		"verify/sightings.js", "verify/existence.js", "verify/notary.js", "verify/voteproof.js", "verify/money.js"}, more...) {
		b.WriteString(exports.ReplaceAllString(imports.ReplaceAllString(embedded(name), ""), ""))
	}
	return b.String()
}

// verifierTables returns the module tables.js, with what the scripts need from the Go code and the texts.
func verifierTables() string {
	edges := strings.Join(strings.Fields(fmt.Sprint(record.PrintableEdges())), ", ")
	var b strings.Builder
	fmt.Fprintf(&b, "const codePage437 = %q;\nconst printableEdges = %s;\nconst texts = {\n", record.CodePage437, edges)
	for _, tag := range locale.Languages() {
		fmt.Fprintf(&b, "%s: %s.verify,\n", tag, strings.TrimSpace(embedded("texts/verify."+tag.String()+".json")))
	}
	return b.String() + "};\n"
}
