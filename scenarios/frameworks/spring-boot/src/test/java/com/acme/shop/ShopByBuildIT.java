package com.acme.shop;

/** Woven by the build. */
class ShopByBuildIT extends DurableShopTests {
    ShopByBuildIT() {
        super(Way.BUILD);
    }
}
