package web

import "testing"

func TestWithoutJSDoc(t *testing.T) {
	t.Parallel()
	const code = "// A comment.\n/** @type {T} */ (x).y = 1;\nf(/** @type {T} */ (x));\n"
	for source, want := range map[string]string{
		code:                                  code,
		"/**\n * f adds.\n */\nf();\n":        "\n\n\nf();\n",
		"  /** @type {T} */\n  let x;\n":      "\n  let x;\n",
		"/**\n * @type {T} */ let x;\nf();\n": "\n let x;\nf();\n",
	} {
		if got := string(withoutJSDoc([]byte(source))); got != want {
			t.Errorf("%q becomes %q, want %q", source, got, want)
		}
	}
}
