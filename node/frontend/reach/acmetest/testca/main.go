// Testca runs a certificate authority for browser tests, until its standard input ends.
//
//	testca PORT ROOTS
//
// It validates challenges on PORT of this machine, writes its root certificates to the file ROOTS, and
// prints the URL of its ACME directory.
package main

import (
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"strconv"
	"time"

	"pyvnode/node/frontend/reach/acmetest"
)

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: testca PORT ROOTS")
	}
	if err := run(os.Args[1], os.Args[2]); err != nil {
		log.Fatal(err)
	}
}

func run(port, roots string) (err error) {
	n, err := strconv.Atoi(port)
	if err != nil {
		return err
	}
	ca, err := acmetest.Start(n, 90*24*time.Hour)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, ca.Close()) }()
	if err := os.WriteFile(roots, ca.Roots, 0o600); err != nil {
		return err
	}
	fmt.Println(ca.Directory)
	_, err = io.Copy(io.Discard, os.Stdin)
	return err
}
