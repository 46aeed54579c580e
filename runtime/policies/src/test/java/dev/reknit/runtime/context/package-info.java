/** Tests of context propagation to other threads. */
package dev.reknit.runtime.context;
