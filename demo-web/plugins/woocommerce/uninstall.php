<?php

declare(strict_types=1);

defined('WP_UNINSTALL_PLUGIN') || exit;

delete_option('medproof_nodes');
delete_option('medproof_renewal');
delete_transient('medproof_mailed');
