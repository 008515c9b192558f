package backup

import (
	"archive/tar"
	"bytes"
	"strings"
	"testing"

	"filippo.io/age"
)

func TestUnpackRejectsWhatWouldExpand(t *testing.T) {
	t.Parallel()
	if !isPacked(&tar.Header{Typeflag: tar.TypeReg, Name: ManifestFile, Size: 1 << 20}) {
		t.Error("an ordinary manifest is rejected")
	}
	for what, h := range map[string]tar.Header{
		"a huge manifest":       {Name: ManifestFile, Size: 200 << 20},
		"a compressed manifest": {Name: nameOf(1, manifestPart+compressedSuffix)},
		"a sparse file":         {Name: "pyvnode-000001-a", PAXRecords: map[string]string{"GNU.sparse.major": "1"}},
	} {
		if h.Typeflag = tar.TypeReg; isPacked(&h) {
			t.Errorf("%s is accepted", what)
		}
	}
}

func TestPassphraseLimitsScrypt(t *testing.T) {
	t.Parallel()
	const passphrase = "four words for later"
	to, err := age.NewScryptRecipient(passphrase)
	if err != nil {
		t.Fatal(err)
	}
	to.SetWorkFactor(10)
	var file bytes.Buffer
	if _, err := age.Encrypt(&file, to); err != nil {
		t.Fatal(err)
	}
	keys, err := Passphrase(passphrase)
	if err != nil {
		t.Fatal(err)
	}
	costly := strings.Replace(file.String(), " 10\n", " 20\n", 1)
	if _, err := age.Decrypt(strings.NewReader(costly), keys...); err == nil || !strings.Contains(err.Error(), "work factor too large") {
		t.Errorf("a file that asks for 1 GiB: %v", err)
	}
}
