/** Tests TLS on ports of this process, with certificates that the tests issue. */
package io.leasehold.raft.tls;
