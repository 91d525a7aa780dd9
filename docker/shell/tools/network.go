//go:build linux

package tools

import (
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"time"
)

func hostname(c *call) error {
	own, all := c.option("i", "ip-address"), c.option("I", "all-ip-addresses")
	short := c.option("s", "short")
	if err := c.parse("", 0, 0); err != nil {
		return err
	}
	name, err := os.Hostname()
	words := []string{name}
	switch {
	case err != nil:
	case *own:
		words, err = net.LookupHost(name)
	case *all:
		words, err = interfaceAddresses()
	case *short:
		words = strings.Split(name, ".")[:1]
	}
	if err == nil {
		fmt.Fprintln(c.out, strings.Join(words, " "))
	}
	return err
}

// interfaceAddresses returns the addresses at which others can reach this machine.
func interfaceAddresses() (found []string, err error) {
	addresses, err := net.InterfaceAddrs()
	for _, address := range addresses {
		if network, ok := address.(*net.IPNet); ok && network.IP.IsGlobalUnicast() {
			found = append(found, network.IP.String())
		}
	}
	return found, err
}

func getent(c *call) error {
	if err := c.parse("hosts|ahosts|ahostsv4 NAME...", 2, many); err != nil {
		return err
	}
	database := c.args[0]
	if !slices.Contains([]string{"hosts", "ahosts", "ahostsv4"}, database) {
		return fmt.Errorf("unknown database %s. This image has only: hosts ahosts ahostsv4", database)
	}
	var result error
	for _, name := range c.args[1:] {
		addresses, _ := net.LookupIP(name) // only the exit status says that there are none
		v4 := slices.DeleteFunc(slices.Clone(addresses), func(ip net.IP) bool { return ip.To4() == nil })
		if database == "ahostsv4" || database == "hosts" && len(v4) > 0 {
			addresses = v4
		}
		if len(addresses) == 0 {
			result = status(2)
		}
		if database != "hosts" {
			name = "STREAM " + name
		}
		for _, ip := range addresses {
			fmt.Fprintf(c.out, "%-15s %s\n", ip, name)
		}
	}
	return result
}

func nc(c *call) error {
	probe, verbose, seconds := c.option("z", "zero"), c.option("v", "verbose"), c.IntP("wait", "w", 0, "SECONDS")
	if err := c.parse("HOST PORT", 2, 2); err != nil {
		return err
	}
	limit := time.Duration(*seconds) * time.Second
	conn, err := net.DialTimeout("tcp", net.JoinHostPort(c.args[0], c.args[1]), limit)
	if err != nil && !*verbose {
		return status(1)
	} else if err != nil {
		return err
	}
	defer conn.Close()
	if *verbose {
		fmt.Fprintf(c.errs, "%s (%s) open\n", c.args[0], conn.RemoteAddr())
	}
	if *probe {
		return nil
	}
	go func() {
		_, _ = io.Copy(conn, c.in) // reading reports a broken connection
		_ = conn.(*net.TCPConn).CloseWrite()
		if limit > 0 {
			_ = conn.SetReadDeadline(time.Now().Add(limit))
		}
	}()
	if _, err = io.Copy(c.out, conn); os.IsTimeout(err) {
		return nil
	}
	return err
}
