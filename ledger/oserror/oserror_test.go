package oserror

import (
	"errors"
	"io/fs"
	"net"
	"testing"
)

func TestTakenPortIsRecognised(t *testing.T) {
	first, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = first.Close() }()

	_, err = net.Listen("tcp", first.Addr().String())
	if !IsAddressInUse(err) {
		t.Fatalf("IsAddressInUse(%v) = false", err)
	}
	if !IsAddressInUse(errors.New(err.Error())) {
		t.Errorf("the text %q alone is not recognised", err)
	}
}

func TestDiskErrorsAreToldApart(t *testing.T) {
	for _, test := range []struct {
		err            error
		full, readOnly bool
	}{
		{nil, false, false},
		{fs.ErrPermission, false, false},
		{&fs.PathError{Op: "write", Err: diskFull[0]}, true, false},
		{&fs.PathError{Op: "open", Err: readOnly}, false, true},
	} {
		if IsDiskFull(test.err) != test.full || IsReadOnly(test.err) != test.readOnly || IsAddressInUse(test.err) {
			t.Errorf("%v is classified wrongly", test.err)
		}
	}
}
