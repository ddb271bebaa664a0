/** Tests the testkit's cluster as its users would use it. */
package io.leasehold.testkit;
