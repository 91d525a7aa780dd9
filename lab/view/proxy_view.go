package view

// ProxyEnd is the name under which the proxy in front of a cluster connects to the nodes.
const ProxyEnd = "client-proxy"

// ProxyView is the state of the proxy in front of a cluster.
type ProxyView struct {
	Addr    string `json:"addr"`
	Command string `json:"command,omitempty"` // the name of the latest command that a node has run for it
	Node    string `json:"node,omitempty"`    // that node
}
