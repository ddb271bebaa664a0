package io.leasehold.cli.command;

import java.io.InputStream;
import java.io.PrintStream;

/** Holds the input and output streams of a command run. */
public record Terminal(InputStream in, PrintStream out, PrintStream err) {}
