package dev.reknit.runtime.durable.lifecycle;

/**
 * Creates the {@link DurableObject} for an object of the application, with the journal mode and the extensions that its
 * class needs.
 */
@FunctionalInterface
public interface ObjectAssembly {
    DurableObject assemble(NewObject object, DurableStore store);
}
