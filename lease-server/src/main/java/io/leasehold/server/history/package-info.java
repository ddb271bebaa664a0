/**
 * Compacts key history automatically and reclaims its disk space. Entry class: {@link
 * io.leasehold.server.history.AutoCompactor}.
 */
@NullMarked
package io.leasehold.server.history;

import org.jspecify.annotations.NullMarked;
