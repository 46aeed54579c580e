/** Tests of the encoding of graphs; {@link dev.reknit.runtime.encoding.GraphEncodingTest} has the basic cases. */
package dev.reknit.runtime.encoding;
