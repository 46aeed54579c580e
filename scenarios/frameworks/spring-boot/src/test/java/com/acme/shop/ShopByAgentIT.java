package com.acme.shop;

/** Reknit's agent, with rules for the driver. */
class ShopByAgentIT extends DurableShopTests {
    ShopByAgentIT() {
        super(Way.AGENT);
    }
}
